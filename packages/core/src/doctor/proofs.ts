/** Finds fencing and failovers that no drill has proven. */

import { fixTo, fixWith } from "../fixes/fix.ts";
import { defineMessages, formatList } from "../fleet/index.ts";
import {
  fencingSummary,
  groupsBehindFencing,
  lacksFencing,
  type MscsPolicy,
  needsFencing,
} from "../mscs/index.ts";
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

const doubtTexts = {
  never: "has never been tested",
  failed: "failed its last test",
  changed: "has not been tested since its configuration changed",
  old: `has not been tested for ${validDays} days`,
};

/** `key` is part of the risk's ID, so that accepting one doubt does not accept another. */
type Doubt = { key: "never" | "failed" } | { key: "changed" | "old"; at: number };

function evidenceText(doubt: Doubt): string {
  if ("at" in doubt) return `Last tested on ${new Date(doubt.at).toISOString().slice(0, 10)}.`;
  return doubt.key === "never" ? "No drill has covered it." : "See bulkhead drill --report.";
}

const say = defineMessages({
  "fencing-unproven": (node: string, { cluster, groups, fencing }: MscsPolicy, doubt: Doubt) => {
    const drill = { kind: "drill", target: cluster } as const;
    const waiting = groupsBehindFencing(groups);
    const effect = needsFencing(groups)
      ? `nothing takes over ${waiting.length < groups.length ? `${formatList(waiting)} ` : ""}from ${node}`
      : `${node} is not reset when it hangs`;
    return {
      message: `Fencing of ${node} ${doubtTexts[doubt.key]}. If it does not work, ${effect}.`,
      evidence: [evidenceText(doubt), ...(fencing ? [`Fenced by ${fencingSummary(fencing)}.`] : [])],
      ...(doubt.key === "failed"
        ? fixWith`Repair the fence device, then ${drill}.`
        : fixTo("test it", drill)),
    };
  },
  "failover-unproven": (id: string, cluster: string, doubt: Doubt) => ({
    message: `Failover of ${id} ${doubtTexts[doubt.key]}.`,
    evidence: [evidenceText(doubt)],
    ...fixTo("rehearse it", { kind: "drill", target: cluster }),
  }),
});

function doubtAbout(proof: Omit<FenceTest, "node"> | undefined, now: number): Doubt | null {
  if (proof === undefined) return { key: "never" };
  if (proof.hasFailed) return { key: "failed" };
  if (proof.hasChanged) return { key: "changed", at: proof.at };
  return now - proof.at > validDays * 86_400_000 ? { key: "old", at: proof.at } : null;
}

export function fencingRisks(member: Member, tests: readonly FenceTest[], now: number): Risk[] {
  const { node, place, role, policy } = member;
  // If such a pair needs fencing, it is not protected, which is a problem.
  if (role !== "node" || lacksFencing(policy)) return [];
  const latest = tests.find((test) => test.node === node);
  const doubt = doubtAbout(latest, now);
  if (doubt === null) return [];
  const severity = doubt.key === "old" || !needsFencing(policy.groups) ? "warn" : "error";
  const text = say("fencing-unproven", node, policy, doubt);
  return [createRisk("fencing-unproven", { place, node, key: doubt.key, severity }, text)];
}

export function failoverRisks({ tier, cluster, name, id, state, proof }: Service, now: number): Risk[] {
  const doubt = doubtAbout(proof, now);
  if (doubt === null || state === "off") return [];
  const severity = doubt.key === "failed" ? "error" : "warn";
  const scope = { place: { kind: tier, name: cluster }, service: name, key: doubt.key, severity } as const;
  return [createRisk("failover-unproven", scope, say("failover-unproven", id, cluster, doubt))];
}
