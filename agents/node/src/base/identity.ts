/**
 * The node's identity: its name, its two private keys (generated locally and never sent anywhere), and the
 * controller's public key, received at enrollment.
 */
import type { KeyObject } from "node:crypto";
import {
  generateKey,
  type Parsed,
  parsed,
  privateKeyText,
  publicKeyText,
  readPrivateKey,
  readPublicKey,
  unreadable,
} from "@bulkhead/protocol";
import type { StateFile } from "@bulkhead/runtime";
import * as z from "zod";
import { schemaFile } from "./schema-file.ts";

export interface Identity {
  node: string;
  /** Ed25519 key that authenticates this node to the controller. */
  signingKey: KeyObject;
  /** X25519 key that decrypts secrets sealed for this node. */
  sealingKey: KeyObject;
  /** Ed25519 public key that bundles must be signed with. */
  controllerKey: KeyObject;
}

/** The format of the identity file. */
const storedIdentity = z.object({
  formatVersion: z.literal(1),
  node: z.string().min(1),
  signingKey: z.string(),
  sealingKey: z.string(),
  controllerKey: z.string(),
});

type StoredIdentity = z.infer<typeof storedIdentity>;

function identityLedger(path: string): StateFile<StoredIdentity> {
  return schemaFile(path, storedIdentity, "not a valid identity");
}

/** Reads and validates the identity. Error messages include the fix. */
export function loadIdentity(path: string): Parsed<Identity> {
  const entry = identityLedger(path).read();
  if (entry.kind === "absent")
    return unreadable("This machine is not enrolled. Run the install command again.");
  if (entry.kind === "torn")
    return unreadable(`${entry.problem} Enroll the node again with a new token from the console.`);
  return openIdentity(entry.value);
}

function openIdentity(stored: StoredIdentity): Parsed<Identity> {
  const signingKey = readPrivateKey(stored.signingKey, "ed25519");
  if (!signingKey.ok) return signingKey;
  const sealingKey = readPrivateKey(stored.sealingKey, "x25519");
  if (!sealingKey.ok) return sealingKey;
  const controllerKey = readPublicKey(stored.controllerKey, "ed25519");
  if (!controllerKey.ok) return controllerKey;
  return parsed({
    node: stored.node,
    signingKey: signingKey.value,
    sealingKey: sealingKey.value,
    controllerKey: controllerKey.value,
  });
}

export function storeIdentity(path: string, identity: Identity): void {
  identityLedger(path).write({
    formatVersion: 1,
    node: identity.node,
    signingKey: privateKeyText(identity.signingKey),
    sealingKey: privateKeyText(identity.sealingKey),
    controllerKey: publicKeyText(identity.controllerKey),
  });
}

/** Generates fresh keys: each enrollment is a new identity and inherits nothing from an earlier one. */
export function newNodeKeys(): { signingKey: KeyObject; sealingKey: KeyObject } {
  return { signingKey: generateKey("ed25519"), sealingKey: generateKey("x25519") };
}
