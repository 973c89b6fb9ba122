/** Determines whether a pair would survive the loss of either node. It is protected only if there is current evidence for every check. */
import { findObstacle, pairChecks } from "../checks/catalog.ts";
import { type FoundGap, type Gap, gapText, type LivePair, renderGap } from "../checks/check.ts";
import type { MscsPolicy } from "../types.ts";
import { followersOf } from "./instances.ts";

export interface Protection {
  isProtected: boolean;
  /** No fault is known, but evidence is missing. `isProtected` is false in this case. */
  isUnknown?: true;
  /** The reasons why the pair is unprotected or unknown, with fixes, followed by the warnings. */
  why: string[];
  /** The entries of `why` that are only warnings. They do not make the pair unprotected. */
  warnings: string[];
  /** The entries of `why` that are failed fence tests, which come first. Absent if there are none. */
  failedTests?: string[];
  /** The node with the older collation library, if nothing else keeps the pair from being protected. */
  awaitsUpgrade?: string;
}

export type ProtectionEvidence = Omit<LivePair, "policy" | "obstacleOf">;

export function protectionOf(gaps: readonly Gap[]): Protection {
  const warnings = gaps.filter(({ level }) => level === "warning").map(gapText);
  const failedTests = gaps.filter(({ isFailedTest }) => isFailedTest).map(gapText);
  const awaitsUpgrade = gaps.find((gap) => gap.awaitsUpgrade)?.awaitsUpgrade;
  const isUnknown = !awaitsUpgrade && gaps.some(({ level }) => level === "unknown");
  const isOtherwiseReady = gaps.every((gap) => gap.awaitsUpgrade || gap.level === "warning");
  return {
    isProtected: warnings.length === gaps.length,
    ...(failedTests.length > 0 ? { failedTests } : isUnknown && { isUnknown }),
    ...(awaitsUpgrade && isOtherwiseReady && { awaitsUpgrade }),
    why: gaps.map(gapText),
    warnings,
  };
}

/** Returns the failed fence tests, the faults (or the unknowns, if there are no faults), and the warnings. */
export function protectionGaps(policy: MscsPolicy, evidence: ProtectionEvidence): Gap[] {
  const pair: LivePair = {
    ...evidence,
    policy,
    obstacleOf: (group, node) => findObstacle({ kind: "failover", pair: policy.cluster, group, node }),
  };
  const all = pairChecks
    .flatMap(({ find, watch }) => [...(find?.(pair) ?? []), ...(watch?.(pair) ?? [])])
    .filter((gap) => mattersNow(gap, pair));
  // Failed tests hide no unknowns, because a drill disregards them and must see the rest.
  const at = (wanted: Gap["level"]) =>
    all.filter(({ level, isFailedTest }) => level === wanted && !isFailedTest);
  // The same holds for maintenance, and an unfinished upgrade.
  const faults = [...at("fault"), ...(at("fault").every((gap) => gap.awaitsUpgrade) ? at("unknown") : [])];
  return [...all.filter(({ isFailedTest }) => isFailedTest), ...faults, ...at("warning")].map(renderGap);
}

/** Readiness for a takeover matters only while there is a standby, and the group is meant to take clients. */
function mattersNow({ node, group }: FoundGap, { policy, view }: LivePair): boolean {
  if (node === undefined && group === undefined) return true;
  return (
    view?.engineBlind === null &&
    policy.nodes.every((member) =>
      view.nodes.some(({ name, state }) => name === member.node && state === "up"),
    ) &&
    !view.groups.some(
      (seen) => seen.name === group && (seen.isOrderedOffline || followersOf(seen).length > 0),
    )
  );
}
