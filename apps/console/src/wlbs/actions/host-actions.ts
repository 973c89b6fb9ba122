/** Host actions: when each is available, and the effects listed in its confirmation dialog. */

import type { WlbsCluster, WlbsHost } from "@bulkhead/api/conditions";
import { shellWord } from "@bulkhead/core/fleet";
import { count, percent, plural } from "@bulkhead/core/format";
import { type RuleVerb, type WlbsActionVerb, wlbsActionVerbs, wlbsCommand } from "@bulkhead/core/wlbs";
import { disruptive, disruptiveFirst, type Effect, formatList, harmless } from "../../actions/effect.ts";
import { bucketCount } from "../buckets/bucket-model.ts";
import { hostShares } from "../cluster-model.ts";
import type { Action } from "./action.ts";

/** Commands that apply to a whole host. */
export type HostVerb = Exclude<WlbsActionVerb, RuleVerb>;

export const hostVerbs = wlbsActionVerbs.filter(
  (verb): verb is HostVerb => wlbsCommand(verb).about !== "rule",
);

/** For example, "Drain and stop host" or "Stop all hosts". */
export function hostVerbLabel(verb: HostVerb, isAll: boolean): string {
  return `${wlbsCommand(verb).title} ${isAll ? "all hosts" : "host"}`;
}

/** Returns why the action is unavailable and how to enable it, or null if it is available. */
export function blockedBy(verb: HostVerb, host: WlbsHost): string | null {
  const { node, status } = host;
  if (!host.online)
    return `${node} is not connected. Run this on the machine itself: bulkhead-agent wlbs ${shellWord(verb)}`;
  if (!status) return `${node} has not reported its state yet.`;
  const { state } = status;
  if (verb === "reload") return null;
  if (verb === "resume") return state === "suspended" ? null : `${node} is not suspended.`;
  if (state === "suspended")
    return verb === "suspend" ? `${node} is already suspended.` : `${node} is suspended. Resume it first.`;
  if (
    verb === "start" &&
    (state === "converged" || state === "converging") &&
    status.failbackAt === undefined
  )
    return `${node} is already started.`;
  if (verb === "stop" && state === "stopped") return `${node} is already stopped.`;
  if (verb === "drainstop" && state === "stopped") return `${node} is stopped, so there is nothing to drain.`;
  if (verb === "drainstop" && state === "draining") return `${node} is already draining.`;
  return null;
}

/** Like `blockedBy` for the whole cluster. The action is unavailable only if no host can run it. */
export function allBlockedBy(verb: HostVerb, { hosts, name }: WlbsCluster): string | null {
  const reasons = hosts.map((host) => blockedBy(verb, host));
  if (reasons.some((reason) => reason === null)) return null;
  return hosts.length === 1 ? (reasons[0] ?? null) : `No host in ${name} can run this command. ${reasons[0]}`;
}

/** Returns the hosts that the command would change. The rest are already in that state or unreachable. */
function eligibleHosts(verb: HostVerb, hosts: readonly WlbsHost[]): WlbsHost[] {
  return hosts.filter((host) => blockedBy(verb, host) === null);
}

/** Returns the serving hosts that remain once `leaving` are gone. */
function remainingHosts(cluster: WlbsCluster, leaving: readonly WlbsHost[]): string[] {
  const gone = new Set(leaving.map(({ hostId }) => hostId));
  return hostShares(cluster)
    .filter(({ hostId, target }) => target > 0 && !gone.has(hostId))
    .map(({ node }) => node);
}

/** @param host Null selects all hosts in the cluster. */
export function hostAction(verb: HostVerb, cluster: WlbsCluster, host: WlbsHost | null): Action {
  const hosts = eligibleHosts(verb, host ? [host] : cluster.hosts);
  const stopsAllHosts = host === null && stopsServing(verb);
  return {
    title: host
      ? `${hostVerbLabel(verb, false)} ${host.node}`
      : `${hostVerbLabel(verb, true)} in ${cluster.name}`,
    button: hostVerbLabel(verb, host === null),
    lead: host ? `Host ${host.hostId} in ${cluster.name}.` : describeTargets(cluster, hosts),
    order: { cluster: cluster.name, host: host?.node ?? null, verb, confirm: stopsAllHosts },
    lines: disruptiveFirst(hostEffects(verb, cluster, hosts)),
    hasDeadline: verb === "drainstop",
    typed: stopsAllHosts ? cluster.name : null,
  };
}

const stopsServing = (verb: HostVerb) => wlbsCommand(verb).leavesNobody !== undefined;

function hostEffects(verb: HostVerb, cluster: WlbsCluster, hosts: readonly WlbsHost[]): Effect[] {
  if (stopsServing(verb)) return leaveEffects(verb, cluster, hosts);
  return verb === "reload" ? reloadEffects(hosts) : joinEffects(verb, cluster, hosts);
}

function reloadEffects(hosts: readonly WlbsHost[]): Effect[] {
  const [names, reads] = [formatList(hosts.map(({ node }) => node)), hosts.length === 1 ? "reads" : "read"];
  return [
    harmless(
      `${names} ${reads} and ${hosts.length === 1 ? "reapplies" : "reapply"} the last valid policy from disk.`,
    ),
    harmless("Clients are not affected if the policy is already applied."),
    harmless("An incomplete or unsigned policy is refused."),
  ];
}

function describeTargets({ hosts }: WlbsCluster, targets: readonly WlbsHost[]): string {
  const rest = hosts.length - targets.length;
  const left = rest > 0 ? ` ${plural(rest, "host")} cannot run it right now.` : "";
  return `The command is sent to ${formatList(targets.map(({ node }) => node))} in parallel.${left}`;
}

function joinEffects(verb: HostVerb, cluster: WlbsCluster, hosts: readonly WlbsHost[]): Effect[] {
  const names = formatList(hosts.map(({ node }) => node));
  if (verb === "resume")
    return [
      harmless(
        `${names} ${hosts.length === 1 ? "accepts" : "accept"} commands again. Resuming does not start ${hosts.length === 1 ? "it" : "them"}, so do that next.`,
      ),
    ];
  const all = remainingHosts(cluster, hosts).length + hosts.length;
  const each = `about ${percent(1, all)} of the buckets (${count(bucketCount / all)} of ${count(bucketCount)}) if all hosts have the same weight`;
  return [
    harmless(
      hosts.length === 1
        ? `${names} joins and takes its share: ${each}.`
        : `${names} join; each takes its share: ${each}.`,
    ),
    harmless("Open connections stay on their current hosts until they close."),
    harmless("Any drain in progress is canceled."),
  ];
}

function countOpenConnections(hosts: readonly WlbsHost[]): number {
  return hosts.reduce((sum, { status }) => sum + (status?.openConnections ?? 0), 0);
}

function leaveEffects(verb: HostVerb, cluster: WlbsCluster, hosts: readonly WlbsHost[]): Effect[] {
  const left = remainingHosts(cluster, hosts);
  const lines = [connectionEffect(verb, hosts), redistributionEffect(cluster, hosts, left)];
  if (left[0] && hosts.some(({ online, status }) => online && status?.isDefaultHost))
    lines.push(harmless(`${left[0]} becomes the default host and handles traffic that no port rule covers.`));
  if (verb === "suspend")
    lines.push(
      harmless(
        "A suspended host ignores all commands except resume, even after a restart, unless the fleet file specifies otherwise.",
      ),
    );
  return lines;
}

function connectionEffect(verb: HostVerb, hosts: readonly WlbsHost[]): Effect {
  const open = countOpenConnections(hosts);
  const names = formatList(hosts.map(({ node }) => node));
  const isOne = hosts.length === 1;
  if (verb === "drainstop") {
    const stops = isOne ? "stops" : "stop";
    const begin = `${names} ${isOne ? "accepts" : "accept"} no new connections`;
    return harmless(
      open === 0
        ? `${begin} and ${stops} immediately, because none are open.`
        : `${begin}. ${isOne ? "It" : "They"} ${stops} after ${plural(open, "open connection")} ${open === 1 ? "closes" : "close"}.`,
    );
  }
  if (open === 0) return harmless(`${names} ${isOne ? "has" : "have"} no open connections.`);
  return disruptive(
    `${plural(open, "open connection")} on ${names} ${open === 1 ? "is" : "are"} dropped immediately.`,
  );
}

function redistributionEffect(
  cluster: WlbsCluster,
  hosts: readonly WlbsHost[],
  left: readonly string[],
): Effect {
  const vips = cluster.vips.map(({ address }) => address).join(", ");
  if (left.length === 0)
    return disruptive(
      `No hosts will be left to serve clients. ${vips} will be unavailable until you start a host.`,
    );
  const ids = new Set(hosts.map(({ hostId }) => hostId));
  const owned = hostShares(cluster).reduce(
    (sum, share) => sum + (ids.has(share.hostId) ? share.owned : 0),
    0,
  );
  if (owned === 0)
    return harmless(
      `${hosts.length === 1 ? "It has" : "They have"} no clients right now. ${formatList(left)} ${left.length === 1 ? "keeps" : "keep"} serving.`,
    );
  return harmless(
    `${percent(owned, bucketCount)} of clients move to ${formatList(left)} on their next connection.`,
  );
}
