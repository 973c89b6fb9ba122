/** The certificates with which a pair and its witness exchange terms. */

import { rm } from "node:fs/promises";
import type { BundleSecrets } from "@bulkhead/protocol";
import { readOrNull, writeIfChanged } from "@bulkhead/runtime";
import { type ClusterPaths } from "../files.ts";

/** Returns true if they changed. A bundle without them has already failed to install those of Corosync. */
export async function writeTermKeys(
  { termKeys }: ClusterPaths,
  { witnessTls }: BundleSecrets,
): Promise<boolean> {
  if (witnessTls === undefined) return false;
  const { cert, key, caCert } = witnessTls;
  return writeIfChanged(termKeys, [cert, key, caCert].map((pem) => `${pem.trim()}\n`).join(""), 0o600);
}

export async function removeTermKeys({ termKeys }: ClusterPaths): Promise<void> {
  if ((await readOrNull(termKeys)) !== null) await rm(termKeys);
}
