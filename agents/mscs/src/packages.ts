/**
 * Installs the packages that a node needs, if the admin has allowed it (`"installPackages": true` in
 * agent.json).
 */

import type { Requirement } from "@bulkhead/core/fleet";
import { type Execute, executeOk, thisDistribution, unsandboxed } from "@bulkhead/runtime";

/** Installing 53 packages took 24 s on a fast connection. A slow mirror can take many times as long. */
const limitMs = 900_000;

/** Rejects with the package manager's error output. */
export async function installPackages(
  run: Execute,
  need: Requirement,
  { installUnattended, packages } = thisDistribution(),
): Promise<void> {
  const script = `${installUnattended} ${packages[need]}`;
  await executeOk(unsandboxed(run), ["sh", "-c", script], { timeoutMs: limitMs });
}
