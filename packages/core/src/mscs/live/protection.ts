/** Determines whether a pair would survive the loss of either node. It is protected only if there is current evidence for every check. */
import { findObstacle, pairChecks } from "../checks/catalog.ts";
import { gapText, type LivePair, type PairFinding } from "../checks/check.ts";
import { prerequisiteGroups } from "../commands/group-links.ts";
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
  /** The verdict for each group. A group can be protected although its pair is not. */
  groups?: GroupProtection[];
}

export interface GroupProtection extends Pick<Protection, "isProtected" | "isUnknown" | "why"> {
  name: string;
}

export type ProtectionEvidence = Omit<LivePair, "policy" | "obstacleOf">;

export function protectionOf(gaps: readonly PairFinding[]): Protection {
  const warnings = gaps.filter(({ severity }) => severity === "warn").map(gapText);
  const failedTests = gaps.filter(({ isFailedTest }) => isFailedTest).map(gapText);
  const awaitsUpgrade = gaps.find((gap) => gap.awaitsUpgrade)?.awaitsUpgrade;
  const isUnknown = !awaitsUpgrade && gaps.some(({ severity }) => severity === "unknown");
  const isOtherwiseReady = gaps.every((gap) => gap.awaitsUpgrade || gap.severity === "warn");
  return {
    isProtected: warnings.length === gaps.length,
    ...(failedTests.length > 0 ? { failedTests } : isUnknown && { isUnknown }),
    ...(awaitsUpgrade && isOtherwiseReady && { awaitsUpgrade }),
    why: gaps.map(gapText),
    warnings,
  };
}

export function protectionGaps(policy: MscsPolicy, evidence: ProtectionEvidence): PairFinding[] {
  return ranked(findGaps(policy, evidence));
}

/** Ranks the gaps for each group separately, so that one group's fault does not hide another's missing evidence. */
export function judgeProtection(
  policy: MscsPolicy,
  evidence: ProtectionEvidence,
): { gaps: PairFinding[]; protection: Protection } {
  const all = findGaps(policy, evidence);
  const groups = policy.groups.map(({ name }): GroupProtection => {
    const own = ranked(all.filter((gap) => concernsGroup(policy, gap, name)));
    const { isProtected, isUnknown, why } = protectionOf(own);
    return { name, isProtected, ...(isUnknown && { isUnknown }), why };
  });
  const gaps = ranked(all);
  return { gaps, protection: { ...protectionOf(gaps), groups } };
}

/** A group cannot fail over without the groups that it needs. */
export function concernsGroup(
  policy: MscsPolicy,
  { only, group }: Pick<PairFinding, "only" | "group">,
  name: string,
): boolean {
  if (only !== undefined) return only.includes(name);
  return group === undefined || group === name || prerequisiteGroups(policy, name).includes(group);
}

function findGaps(policy: MscsPolicy, evidence: ProtectionEvidence): PairFinding[] {
  const pair: LivePair = {
    ...evidence,
    policy,
    obstacleOf: (group, node) => findObstacle({ kind: "failover", pair: policy.cluster, group, node }),
  };
  return pairChecks
    .flatMap(({ find, watch }) => [...(find?.(pair) ?? []), ...(watch?.(pair) ?? [])])
    .filter((gap) => mattersNow(gap, pair));
}

/** Returns the failed fence tests, the faults (or the unknowns, if there are no faults), and the warnings. */
function ranked(all: readonly PairFinding[]): PairFinding[] {
  // Failed tests hide no unknowns, because a drill disregards them and must see the rest.
  const at = (wanted: PairFinding["severity"]) =>
    all.filter(({ severity, isFailedTest }) => severity === wanted && !isFailedTest);
  // The same holds for maintenance, and an unfinished upgrade.
  const faults = [...at("error"), ...(at("error").every((gap) => gap.awaitsUpgrade) ? at("unknown") : [])];
  return [...all.filter(({ isFailedTest }) => isFailedTest), ...faults, ...at("warn")];
}

/** Readiness for a takeover matters only while there is a standby, and the group is meant to take clients. */
function mattersNow({ node, group }: PairFinding, { policy, view }: LivePair): boolean {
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
