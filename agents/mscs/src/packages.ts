/**
 * Installs the packages that a node needs, if the admin has allowed it (`"installPackages": true` in
 * agent.json).
 */
import type { Requirement } from "@bulkhead/core/fleet";
import { type Execute, executeOk, thisDistribution } from "@bulkhead/pacemaker";
import { unsandboxed } from "./outside-sandbox.ts";

/** Installing 53 packages took 24 s on a fast connection. A slow mirror can take many times as long. */
const limitMs = 900_000;

/**
 * Debian packages start their daemons on installation, and with the example configuration they would form
 * their own cluster. An existing policy-rc.d is left in place.
 */
const preventDaemonStarts = `set -e
if [ ! -e /usr/sbin/policy-rc.d ]; then
  trap 'rm -f /usr/sbin/policy-rc.d' EXIT
  printf '#!/bin/sh\\nexit 101\\n' >/usr/sbin/policy-rc.d
  chmod 755 /usr/sbin/policy-rc.d
fi
`;

/** Rejects with the package manager's error output. */
export async function installPackages(
  run: Execute,
  need: Requirement,
  { family, installUnattended, packages } = thisDistribution(),
): Promise<void> {
  const script = `${family === "debian" ? preventDaemonStarts : ""}${installUnattended} ${packages[need]}`;
  await executeOk(unsandboxed(run), ["sh", "-c", script], { timeoutMs: limitMs });
}
