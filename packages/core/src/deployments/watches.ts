/** Which services a new policy can affect, and how long their checks take to give a verdict on it. */
import { isSameJson } from "../fleet/index.ts";
import {
  type MscsGroup,
  type MscsPolicy,
  type MscsResource,
  pairTimeLimits,
  resourceType,
} from "../mscs/index.ts";
import { isCovered, type NodePolicy } from "../plan/index.ts";
import { detectionMs, probesOf, slowestDetectionMs } from "../probes/index.ts";
import { handoverMaxMs } from "../services/index.ts";
import { addressesOf, overlaps, type PortRule, probesOwnPort, type WlbsPolicy } from "../wlbs/index.ts";

export interface Watch {
  tier: "wlbs" | "mscs";
  cluster: string;
  /** The port rule, worker or group. */
  name: string;
  isWorker?: true;
  /** The service that its clients used before the change. Null if it is new. */
  previous: string | null;
  /** The rule gets a part of the ports of `previous`, and other rules get the rest. */
  isSplit?: true;
  /** The change limits the rule to other clients. */
  hasNewSources?: true;
  /** Until then, a good report may still describe the old configuration. */
  settleMs: number;
  /** When to stop waiting for a verdict. */
  timeoutMs: number;
  /** For a group: its resources, and whether the change adds or changes each. */
  resources: Record<string, "added" | "changed" | "kept">;
  /** Those that have probes. Absent if the group has none before or after the change. */
  probed?: string[];
  /** The change reloads Corosync on each node, which can cost the pair a member or a vote. */
  changesQuorum?: true;
}

/** For the timers of a busy host, and for its report to arrive. */
const probeMarginMs = 500;
/** Agents look for listening sockets once a second. */
const listenerPeriodMs = 1_000;
/** For Pacemaker to act on a change and report the result. */
const resourceMarginMs = 2_000;
/** A check that runs less often is not worth holding the pair's lock for. Pacemaker also runs it right after a start. */
const maxCheckIntervalS = 60;
/** An agent reconnects within seconds after it or the controller restarts. */
export const missingEvidenceMs = 15_000;
const maxRestartMs = 600_000;

type IsServing = (service: string) => boolean;

/**
 * `before` is the policy that the node runs, and `isServing` is asked about its port rules and groups. What the change removes or
 * disables is not watched, because the admin confirmed that.
 */
export function watchesFor(before: NodePolicy | null, after: NodePolicy, isServing: IsServing): Watch[] {
  if (after.service === "wlbs") {
    const isSame = before?.service === "wlbs" && before.wlbs.cluster === after.wlbs.cluster;
    const old = isSame ? before.wlbs : null;
    return [...ruleWatches(old, after.wlbs, isServing), ...workerWatches(old, after.wlbs)];
  }
  if (after.service !== "mscs") return [];
  const isSame = before?.service === "mscs" && before.mscs.cluster === after.mscs.cluster;
  return groupWatches(isSame ? before.mscs : null, after.mscs, isServing);
}

const isServed = ({ mode }: PortRule): boolean => mode !== "disabled";

const settingsOf = (policy: WlbsPolicy): object => ({
  ...policy,
  rules: [],
  workers: [],
  // It takes effect in the restart that follows, which checks each host itself.
  application: null,
  internetName: null,
});

/** A unit that fails at its start is active for a moment. */
const workerSettleMs = 3_000;

function workerWatches(before: WlbsPolicy | null, after: WlbsPolicy): Watch[] {
  const isClusterSame = before !== null && isSameJson(settingsOf(before), settingsOf(after));
  return (after.workers ?? []).flatMap((worker): Watch | [] => {
    const old = before?.workers?.find(({ name }) => name === worker.name) ?? null;
    if (isClusterSame && isSameJson(old, worker)) return [];
    return {
      tier: "wlbs",
      cluster: after.cluster,
      name: worker.name,
      isWorker: true,
      previous: old?.name ?? null,
      settleMs: old?.unit === worker.unit ? 0 : workerSettleMs,
      timeoutMs: Math.min(Math.max(handoverMaxMs(worker), handoverMaxMs(old ?? worker)), maxRestartMs),
      resources: {},
    };
  });
}

function ruleWatches(before: WlbsPolicy | null, after: WlbsPolicy, isServing: IsServing): Watch[] {
  const isClusterSame = before !== null && isSameJson(settingsOf(before), settingsOf(after));
  const served = after.rules.filter(isServed);
  return served.flatMap((rule) => {
    const candidates = before ? predecessorsOf(rule, { before, after }) : [];
    // A merged rule must keep serving the clients of any part that worked.
    const old =
      (candidates.length > 1 && candidates.find(({ name }) => isServing(name))) || (candidates[0] ?? null);
    if (isClusterSame && isSameJson(old, rule)) return [];
    const isCheckSame = before && old && isSameCheck([before, old], [after, rule]);
    const settleMs = isCheckSame ? 0 : verdictMs(rule);
    const { cluster } = after;
    const timeoutMs = settleMs + missingEvidenceMs;
    const previous = old?.name ?? null;
    const watch: Watch = {
      tier: "wlbs",
      cluster,
      name: rule.name,
      previous,
      settleMs,
      timeoutMs,
      resources: {},
      ...(old && rule.sources && !isSameJson(old.sources ?? null, rule.sources) && { hasNewSources: true }),
    };
    const isSplit = old && !isCovered(old, [rule], after.vips) && isCovered(old, served, after.vips);
    return [isSplit ? { ...watch, isSplit } : watch];
  });
}

/** The rules whose clients this one takes over, whatever they were called. A rule that moves takes its clients along. */
function predecessorsOf(
  rule: PortRule,
  { before, after }: Record<"before" | "after", WlbsPolicy>,
): PortRule[] {
  const takesOver = (next: PortRule, old: PortRule) =>
    overlaps(next, old) &&
    addressesOf(after, next).some((address) => addressesOf(before, old).includes(address));
  const hasMoved = (old: PortRule) =>
    old.name === rule.name && !after.rules.some((next) => takesOver(next, old));
  return before.rules
    .filter((old) => isServed(old) && (takesOver(rule, old) || hasMoved(old)))
    .sort((a, b) => Number(b.name === rule.name) - Number(a.name === rule.name));
}

/** Whether hosts check the same thing in the same way under both rules. */
function isSameCheck(...both: [[WlbsPolicy, PortRule], [WlbsPolicy, PortRule]]): boolean {
  const [old, present] = both.map(([policy, rule]) => {
    const { name, protocol, startPort, endPort, morePorts = [] } = rule;
    const addresses = addressesOf(policy, rule);
    const sockets = probesOwnPort(rule) ? null : { protocol, startPort, endPort, morePorts };
    return { name, addresses, probes: probesOf(rule), sockets };
  });
  const [[before], [after]] = both;
  const isMoved = after.hosts.some(({ node, dedicatedIp }) =>
    before.hosts.some((host) => host.node === node && host.dedicatedIp !== dedicatedIp),
  );
  return !isMoved && isSameJson(old, present);
}

/** A new probe starts within one period, and its host keeps reporting the old verdict until it has failed `fall` times. */
function verdictMs(rule: PortRule): number {
  return Math.max(detectionMs(rule), probesOwnPort(rule) ? 0 : listenerPeriodMs) + probeMarginMs;
}

const quorumOf = ({ tokenMs, nodes, witness }: MscsPolicy): object => ({ tokenMs, nodes, witness });

function groupWatches(before: MscsPolicy | null, after: MscsPolicy, isServing: IsServing): Watch[] {
  const isPairSame = before !== null && isSameJson({ ...before, groups: [] }, { ...after, groups: [] });
  const changesQuorum =
    before !== null && after.engine === "made" && !isSameJson(quorumOf(before), quorumOf(after));
  return after.groups.flatMap((group) => {
    const old = before?.groups.find(({ name, resources }) => name === group.name && resources.length > 0);
    if (group.resources.length === 0 || (isPairSame && isSameJson(old ?? null, group))) return [];
    const changes = group.resources.map((resource) => [resource, changeOf(resource, old)] as const);
    const intervalsS = changes.flatMap(([resource, change]) =>
      change === "kept" ? [] : [Math.min(timesOf(resource).looksAliveS, maxCheckIntervalS)],
    );
    // Removing a resource can restart those that depended on it.
    const isSame = intervalsS.length === 0 && old?.resources.length === group.resources.length;
    // The deployment waits until each server reports its new settings, and then has the service checked.
    const isReloaded = old && isSameJson(undeclared(old), undeclared(group)) && isServing(group.name);
    const checkMs = isSame || isReloaded ? 0 : Math.max(0, ...intervalsS) * 1000 + resourceMarginMs;
    const settleMs = Math.max(checkMs, changesQuorum ? pairTimeLimits(after.tokenMs).memberLoss : 0);
    // Each resource may have to stop and start.
    const restartMs = group.resources.reduce((sum, each) => sum + 2000 * timesOf(each).pendingTimeoutS, 0);
    const probed = group.resources.filter((each) => probesOf(each).length > 0);
    const hasProbes = probed.length > 0 || old?.resources.some((each) => probesOf(each).length > 0);
    return [
      {
        tier: "mscs",
        cluster: after.cluster,
        name: group.name,
        previous: old?.name ?? null,
        settleMs,
        timeoutMs: settleMs + Math.min(restartMs + slowestDetectionMs(probed), maxRestartMs),
        ...(hasProbes && { probed: probed.map(({ name }) => name) }),
        ...(changesQuorum && { changesQuorum }),
        resources: Object.fromEntries(changes.map(([{ name }, change]) => [name, change])),
      },
    ];
  });
}

/** The resources without what PostgreSQL loads itself. */
function undeclared({ resources }: MscsGroup): MscsResource[] {
  return resources.map((each) =>
    each.type === "replicatedPostgresql" ? { ...each, settings: {}, clients: [] } : each,
  );
}

function changeOf(resource: MscsResource, before: MscsGroup | undefined): Watch["resources"][string] {
  const old = before?.resources.find(({ name }) => name === resource.name);
  if (old === undefined) return "added";
  return isSameJson(old, resource) ? "kept" : "changed";
}

function timesOf({ type, looksAliveS, pendingTimeoutS }: MscsResource) {
  const { defaults } = resourceType(type);
  return {
    looksAliveS: looksAliveS ?? defaults.looksAliveS,
    pendingTimeoutS: pendingTimeoutS ?? defaults.pendingTimeoutS,
  };
}
