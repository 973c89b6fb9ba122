/** Finds fencing and failovers that no drill has proven. */

import { fixTo, fixWith } from "../fixes/fix.ts";
import { fencingSummary, lacksFencing, needsFencing } from "../mscs/index.ts";
import type { Service } from "../services/index.ts";
import { createRisk } from "./create.ts";
import type { Member } from "./member.ts";
import type { Risk } from "./risk.ts";

/** The latest test of a node's fencing. `hasChanged`: the configuration differs from the tested one. */
export interface FenceTest {
  node: string;
  at: number;
  hasFailed: boolean;
  hasChanged: boolean;
}

/** Passwords, firmware and cabling change without a deployment. */
const validDays = 180;

interface Doubt {
  /** Part of the risk's ID, so that accepting one doubt does not accept another. */
  key: "never" | "failed" | "changed" | "old";
  text: string;
  evidence: string;
}

function doubtAbout(proof: Omit<FenceTest, "node"> | undefined, now: number): Doubt | null {
  if (proof === undefined)
    return { key: "never", text: "has never been tested", evidence: "No drill has covered it." };
  const evidence = `Last tested on ${new Date(proof.at).toISOString().slice(0, 10)}.`;
  if (proof.hasFailed)
    return { key: "failed", text: "failed its last test", evidence: "See bulkhead drill --report." };
  if (proof.hasChanged)
    return { key: "changed", text: "has not been tested since its configuration changed", evidence };
  return now - proof.at > validDays * 86_400_000
    ? { key: "old", text: `has not been tested for ${validDays} days`, evidence }
    : null;
}

export function fencingRisks(
  { node, place, role, policy }: Member,
  tests: readonly FenceTest[],
  now: number,
): Risk[] {
  // If such a pair needs fencing, it is not protected, which is a problem.
  if (role !== "node" || lacksFencing(policy)) return [];
  const doubt = doubtAbout(
    tests.find((test) => test.node === node),
    now,
  );
  if (doubt === null) return [];
  const drill = { kind: "drill", target: place.name } as const;
  const isNeeded = needsFencing(policy.groups);
  const effect = isNeeded ? `nothing takes over from ${node}` : `${node} is not reset when it hangs`;
  return [
    createRisk("fencing-unproven", place, {
      node,
      key: doubt.key,
      severity: doubt.key === "old" || !isNeeded ? "warning" : "serious",
      message: `Fencing of ${node} ${doubt.text}. If it does not work, ${effect}.`,
      evidence: [doubt.evidence, ...(policy.fencing ? [`Fenced by ${fencingSummary(policy.fencing)}.`] : [])],
      ...(doubt.key === "failed"
        ? fixWith`Repair the fence device, then ${drill}.`
        : fixTo("test it", drill)),
    }),
  ];
}

export function failoverRisks({ tier, cluster, name, id, state, proof }: Service, now: number): Risk[] {
  const doubt = doubtAbout(proof, now);
  if (doubt === null || state === "off") return [];
  return [
    createRisk(
      "failover-unproven",
      { kind: tier, name: cluster },
      {
        service: name,
        severity: doubt.key === "failed" ? "serious" : "warning",
        key: doubt.key,
        message: `Failover of ${id} ${doubt.text}.`,
        evidence: [doubt.evidence],
        ...fixTo("rehearse it", { kind: "drill", target: cluster }),
      },
    ),
  ];
}
