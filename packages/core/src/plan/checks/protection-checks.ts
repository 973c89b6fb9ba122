/** B-unprotected: warns about a plan after which a group, or a pair as a whole, no longer survives the loss of a node. */
import { defineMessages, formatList, serviceId, withPeriod } from "../../fleet/index.ts";
import {
  concernsGroup,
  groupsBehindFencing,
  type MscsPolicy,
  type PairFinding,
  renderFinding,
  setupGaps,
} from "../../mscs/index.ts";
import { type Policies, pairsOf } from "../clusters.ts";
import { type RefusalMessage, warning } from "../refusals.ts";
import type { Inventory } from "../types.ts";
import { pairObjects } from "./iteration.ts";

const idsOf = (cluster: string, groups: string[]): string =>
  formatList(groups.map((group) => serviceId(cluster, group)));

const say = defineMessages({
  "protection-ends": (cluster: string, groups: string[], gap: PairFinding) => {
    const { message, fix } = renderFinding(gap);
    return warning("B-unprotected", pairObjects(cluster), {
      about: [gap.key, ...groups],
      message: `This plan ends the protection of ${groups.length > 0 ? idsOf(cluster, groups) : `pair ${cluster}`}`,
      reason: `${withPeriod(message)}${gap.severity === "error" ? " Patch runs and drills refuse a pair that is not protected." : ""}`,
      fix: withPeriod(fix ?? "Undo that change, unless you accept the risk"),
    });
  },
  "waits-for-broken-device": (cluster: string, groups: string[]) =>
    warning("B-unprotected", pairObjects(cluster), {
      about: groups,
      message: `This plan makes ${idsOf(cluster, groups)} depend on a fence device that is not working`,
      reason: "A group that waits for fencing fails over only after the lost node has been fenced.",
      fix: "Repair the device first.",
    }),
});

/** A pair counts as protected despite these warnings, but their group does not survive the loss of a node. */
const groupOutages = ["owners", "apart", "strict"];

export function checkLostProtection(
  before: Policies,
  after: Policies,
  inventory: Inventory,
): RefusalMessage[] {
  const deployed = pairsOf(before);
  return [...pairsOf(after)].flatMap(([cluster, policy]) => {
    const old = deployed.get(cluster);
    if (old === undefined) return [];
    const isBroken = policy.fencing !== null && inventory.brokenFencing?.includes(cluster);
    return [...newGaps(old, policy), ...(isBroken ? newlyWaiting(old, policy) : [])];
  });
}

function gapsOf(policy: MscsPolicy): PairFinding[] {
  const all = setupGaps({ policy, reports: [] });
  return all.filter(({ severity, key }) => severity === "error" || groupOutages.includes(key));
}

function newGaps(old: MscsPolicy, policy: MscsPolicy): RefusalMessage[] {
  const known = gapsOf(old);
  const wasPairProtected = known.every(({ severity }) => severity !== "error");
  const wereProtected = old.groups
    .map(({ name }) => name)
    .filter((name) => policy.groups.some((group) => group.name === name))
    .filter((name) => !known.some((gap) => concernsGroup(old, gap, name)));
  return gapsOf(policy).flatMap((gap) => {
    const groups = wereProtected.filter((name) => concernsGroup(policy, gap, name));
    const isLoss = groups.length > 0 || (wasPairProtected && gap.severity === "error");
    return isLoss ? say("protection-ends", policy.cluster, groups, gap) : [];
  });
}

function newlyWaiting(old: MscsPolicy, policy: MscsPolicy): RefusalMessage[] {
  const known = groupsBehindFencing(old.groups);
  const added = groupsBehindFencing(policy.groups).filter((name) => !known.includes(name));
  return added.length > 0 ? [say("waits-for-broken-device", policy.cluster, added)] : [];
}
