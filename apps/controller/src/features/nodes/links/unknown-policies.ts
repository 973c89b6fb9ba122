/**
 * Detects nodes that run a policy unknown to this database, because it was restored from a backup or another controller deployed. The
 * node's bundle is signed with our key, so it can be verified and trusted.
 */
import { createPublicKey, type KeyObject } from "node:crypto";
import type { Db } from "@bulkhead/db";
import { type BundleEnvelope, bundleDigest, type CommandResult, verifyBundle } from "@bulkhead/protocol";
import type { UnknownPolicy } from "../../../base/fleet-cache.ts";
import type { NewestBundles } from "../newest-bundles.ts";
import type { Hello } from "./link-session.ts";

export interface PolicyLookup {
  db: Pick<Db, "deployments">;
  bundles: Pick<NewestBundles, "of">;
  signingKey: KeyObject;
  /** Asks the node for the bundle that it runs. */
  askBundle(node: string): Promise<CommandResult>;
}

/** Returns null if the node runs a policy issued here, or none. */
export async function findUnknownPolicy(
  { db, signingKey, bundles, askBundle }: PolicyLookup,
  { node, appliedGeneration: generation, appliedDigest }: Hello,
): Promise<UnknownPolicy | null> {
  if (generation === 0) return null;
  const newest = bundles.of(node);
  if (newest?.generation === generation && appliedDigest === newest.digest) return null;
  const given = (await db.deployments.bundle(node, generation))?.envelope as
    | BundleEnvelope
    | null
    | undefined;
  if (given && bundleDigest(given) === appliedDigest) return null;
  const { data } = await askBundle(node);
  const bundle = isEnvelope(data) ? verifyBundle(data, createPublicKey(signingKey)) : null;
  // Another node's bundle has a valid signature too.
  if (!bundle?.ok || bundle.value.payload.node !== node) return unknownPolicy(generation);
  const { issuedAt, policy } = bundle.value.payload;
  return { generation, issuedAt, policy };
}

/** A policy of which only the generation is known. */
export function unknownPolicy(generation: number): UnknownPolicy {
  return { generation, issuedAt: null, policy: null };
}

function isEnvelope(data: unknown): data is BundleEnvelope {
  const { payload, signature, keyId } = (data ?? {}) as Partial<BundleEnvelope>;
  return [payload, signature, keyId].every((part) => typeof part === "string");
}
