/** B-unprotected: warns about a plan after which a group, or a pair as a whole, no longer survives the loss of a node. */
import { defineMessages, formatList, type Message, serviceId, withPeriod } from "../../fleet/index.ts";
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
import type { Inventory, Removal } from "../types.ts";
import { pairObjects } from "./iteration.ts";

const idsOf = (cluster: string, groups: string[]): string =>
  formatList(groups.map((group) => serviceId(cluster, group)));

/** A new gap, and the groups that were protected before it. */
interface Loss {
  cluster: string;
  groups: string[];
  gap: PairFinding;
}

const protectionOf = ({ cluster, groups }: Omit<Loss, "gap">): string =>
  `the protection of ${groups.length > 0 ? idsOf(cluster, groups) : `pair ${cluster}`}`;

const say = defineMessages({
  removal: (cluster: string, groups: string[]): Removal => {
    const what = protectionOf({ cluster, groups });
    const text = `${what} ends: the loss of one node can cause an outage, or lose data`;
    return { object: { kind: "fleet", name: `${cluster}: protection` }, cluster, what, text };
  },
  "protection-ends": ({ cluster, groups, gap }: Loss) => {
    const { message, fix } = renderFinding(gap);
    return warning("B-unprotected", pairObjects(cluster), {
      about: [gap.key, ...groups],
      message: `This plan ends ${protectionOf({ cluster, groups })}`,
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
    const losses = newGaps(old, policy).map((loss) => say("protection-ends", loss));
    return [...losses, ...(isBroken ? newlyWaiting(old, policy) : [])];
  });
}

/** One removal for each pair that loses protection, so that the admin must confirm the loss, whichever field causes it. */
export function endedProtections(before: Policies, after: Policies): Message<Removal>[] {
  const deployed = pairsOf(before);
  return [...pairsOf(after)].flatMap(([cluster, policy]) => {
    const old = deployed.get(cluster);
    const losses = old === undefined ? [] : newGaps(old, policy);
    return losses.length > 0
      ? say("removal", cluster, [...new Set(losses.flatMap(({ groups }) => groups))])
      : [];
  });
}

function gapsOf(policy: MscsPolicy): PairFinding[] {
  const all = setupGaps({ policy, reports: [] });
  return all.filter(({ severity, key }) => severity === "error" || groupOutages.includes(key));
}

function newGaps(old: MscsPolicy, policy: MscsPolicy): Loss[] {
  const known = gapsOf(old);
  const wasPairProtected = known.every(({ severity }) => severity !== "error");
  const wereProtected = old.groups
    .map(({ name }) => name)
    .filter((name) => policy.groups.some((group) => group.name === name))
    .filter((name) => !known.some((gap) => concernsGroup(old, gap, name)));
  return gapsOf(policy).flatMap((gap) => {
    const groups = wereProtected.filter((name) => concernsGroup(policy, gap, name));
    const isLoss = groups.length > 0 || (wasPairProtected && gap.severity === "error");
    return isLoss ? { cluster: policy.cluster, groups, gap } : [];
  });
}

function newlyWaiting(old: MscsPolicy, policy: MscsPolicy): RefusalMessage[] {
  const known = groupsBehindFencing(old.groups);
  const added = groupsBehindFencing(policy.groups).filter((name) => !known.includes(name));
  return added.length > 0 ? [say("waits-for-broken-device", policy.cluster, added)] : [];
}
