/** Installing what a pair's node needs, where the admin has allowed it (`"installPackages": true` in agent.json). */
import type { Need } from "@bulkhead/core/fleet";
import { type Execute, executeOk, thisDistribution } from "@bulkhead/pacemaker";
import { outside } from "../outside-sandbox.ts";

/** 53 packages took 24 s on a fast line; a slow mirror may need many times that. */
const limitMs = 900_000;

/**
 * Debian's packages start their daemons by themselves, and one with the example's configuration would be a cluster of its own.
 * Whoever had forbidden starts before still has.
 */
const withoutStarts = `set -e
if [ ! -e /usr/sbin/policy-rc.d ]; then
  trap 'rm -f /usr/sbin/policy-rc.d' EXIT
  printf '#!/bin/sh\\nexit 101\\n' >/usr/sbin/policy-rc.d
  chmod 755 /usr/sbin/policy-rc.d
fi
`;

/** Rejects with what the package manager said. */
export async function installPackages(
  run: Execute,
  need: Need,
  { family, installUnattended, packages } = thisDistribution(),
): Promise<void> {
  const script = `${family === "debian" ? withoutStarts : ""}${installUnattended} ${packages[need]}`;
  await executeOk(outside(run), ["sh", "-c", script], { timeoutMs: limitMs });
}
