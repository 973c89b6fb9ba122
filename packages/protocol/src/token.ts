/**
 * The enrollment token: `bh1.<secret>.<controller key id>[.<role>]`. The secret admits a fixed number of nodes, and the key ID lets the
 * node verify its controller. Tokens are read from a file or a terminal, never from an argument.
 */
import { randomBytes } from "node:crypto";
import { type MachineRole, machineRoleNames } from "@bulkhead/core/fleet";
import { type Parsed, parsed, unreadable } from "./parsed.ts";

export interface EnrollmentToken {
  secret: string;
  /** The fingerprint of the controller's signing key; see `keyFingerprint`. */
  keyId: string;
  /** Only the install script reads it. It grants nothing. */
  role?: MachineRole | undefined;
}

const tokenForm = /^bh1\.([A-Za-z0-9_-]{32,128})\.([A-Za-z0-9_-]{22})(?:\.([a-z]+))?$/;

/** 32 random bytes, base64url. The controller stores only a hash of it. */
export function newTokenSecret(): string {
  return randomBytes(32).toString("base64url");
}

export function formatToken(token: EnrollmentToken): string {
  return `bh1.${token.secret}.${token.keyId}${token.role ? `.${token.role}` : ""}`;
}

/** Ignores surrounding whitespace, because tokens come from files and terminals. Errors never quote the token. */
export function parseToken(text: string): Parsed<EnrollmentToken> {
  const [, secret, keyId, suffix] = tokenForm.exec(text.trim()) ?? [];
  const role = machineRoleNames.find((name) => name === suffix);
  if (secret === undefined || keyId === undefined || role !== suffix)
    return unreadable(
      "This is not an enrollment token (bh1.<secret>.<key id>). Copy it from the console again.",
    );
  return parsed({ secret, keyId, ...(role && { role }) });
}
