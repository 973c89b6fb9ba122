/** The reasons and fixes of a group's states. */
import { type Fix, fixTo, fixWith } from "../fixes/fix.ts";
import type { FixAction } from "../fixes/fix-action.ts";
import { defineMessages, formatList, outputText, withoutPeriod } from "../fleet/index.ts";
import { type MissingPrimary, missingPrimaryText } from "../mscs/checks/takeover.ts";
import type { FailoverRecord } from "../mscs/history/failovers.ts";
import type { ReportedFault } from "../mscs/live/instances.ts";
import { lagText, placeOf } from "../mscs/live/instances.ts";
import { replicaFix } from "../mscs/live/replica-fix.ts";
import { trialFix } from "../mscs/live/trials.ts";
import type { GroupView, InstanceView, ResourceView } from "../mscs/live/view.ts";
import { detailOf } from "./nodes.ts";
import { type NodeVerdict, serviceId } from "./service.ts";
import { explain, phrase } from "./status.ts";

export interface SeenGroup {
  pair: string;
  seen: GroupView;
  /** The established resources that are not online, and those of them that have failed. */
  missing: ResourceView[];
  failed: ResourceView[];
}

export const say = defineMessages({
  empty: () => explain("it has no resources", "Add a resource and deploy."),
  "no-reports": (pair: string) => explain(`neither node of ${pair} is reporting`, agentFix),
  "engine-blind": () =>
    explain("Pacemaker is not responding", "Run systemctl status pacemaker corosync on both nodes."),
  unconfigured: () => explain("Pacemaker does not have the group yet"),
  unprobed: () => explain("Pacemaker has not checked its resources yet"),
  following: ({ pair, seen }: SeenGroup, followers: readonly InstanceView[]) =>
    explain(
      `it takes no writes, because it follows its source: ${formatList(followers.map(followerText))}`,
      fixWith`When you have stopped the source, ${{ kind: "database", verb: "cutOver", cluster: pair, group: seen.name }}.`,
    ),
  maintenance: (cluster: string) =>
    explain(
      "nothing checks it while the pair is in maintenance",
      fixWith`When the work is done, ${{ kind: "pair", verb: "maintenanceOff", cluster }}.`,
    ),
  stalled: ({ pair, seen }: SeenGroup, resource: ResourceView, { cause, fix }: ReportedFault) => {
    const from = resource.instances?.filter(({ role }) => role === "primary") ?? [];
    const source = { cluster: pair, group: seen.name, from };
    return explain(
      `${resource.name} has stalled. ${withoutPeriod(cause)}`,
      fix === undefined ? null : replicaFix(fix, source, resource),
    );
  },
  "partly-failed": (group: SeenGroup) =>
    explain(`${partlyRunning(group.seen)}, but ${failureText(group.failed)}`, clearFix(group)),
  "partly-stopped": (group: SeenGroup) =>
    explain(runningWithout(group), fixTo("start the rest", bringOnline(group))),
  "partly-running": (group: SeenGroup) => explain(runningWithout(group)),
  "owner-silent": (seen: GroupView) => explain(`${placeOf(seen)} runs it, but has stopped reporting`),
  "owner-rejoining": (seen: GroupView) =>
    explain(`${placeOf(seen)} was lost, and Pacemaker has not checked its resources again`),
  scattered: (pair: string) => explain("neither node runs all of its resources", detailsFix(pair)),
  "no-connections": (seen: GroupView, resource: string) =>
    explain(
      `new clients are refused, because ${resource} on ${placeOf(seen)} has no free connection`,
      "Close the sessions that hold them, or raise max_connections.",
    ),
  "trial-failed": (pair: string, seen: GroupView, resource: string) => {
    const failures = failureText(seen.resources.filter(({ state }) => state === "failed"));
    return explain(`it is ${runningOn(seen)}, but ${failures}`, trialFix(pair, seen.name, resource));
  },
  "no-standby": (seen: GroupView, standby: NodeVerdict) =>
    explain(`it is ${runningOn(seen)} and cannot fail over, because ${nodeText(standby)}`),
  running: (seen: GroupView) => explain(runningOn(seen)),
  "long-transaction": () => explain("it is waiting for a long transaction before it stops"),
  restarting: () => explain("it is restarting"),
  "failover-limit": (group: SeenGroup, count: number) =>
    explain(`it reached its failover limit (${count})`, fixWith`Fix the cause, then ${bringOnline(group)}.`),
  offline: (group: SeenGroup) => explain("an admin took it offline", fixTo("start it", bringOnline(group))),
  "resources-offline": (group: SeenGroup, resources: string[]) =>
    explain(`an admin took ${formatList(resources)} offline`, fixTo("start it", bringOnline(group))),
  "no-quorum": (witness: string | null) => explain(`neither node has quorum${without(witness)}`, quorumFix),
  "quorum-unknown": (silent: string, witness: string | null) =>
    explain(`${silent} is not reporting, and the other node has no quorum${without(witness)}`, quorumFix),
  "awaits-fencing": (node: string) =>
    explain(`${node} failed, and must be fenced before the other node takes over`),
  "no-primary": ({ pair, seen }: SeenGroup, resource: ResourceView, needs: string) => {
    const source = { cluster: pair, group: seen.name, from: resource.instances ?? [] };
    return explain(`${resource.name} has no primary`, replicaFix(needs, source, resource));
  },
  failed: (group: SeenGroup) =>
    explain(failureText(group.failed) || "a resource has failed", clearFix(group)),
  paused: (cluster: string, node: string) =>
    explain("both nodes are paused", fixTo("start it", { kind: "node", verb: "resume", cluster, node })),
  "replica-stopped": (resource: string, node: string) =>
    explain(`the replica of ${resource} on ${node} is not running`),
  "replica-closed": (resource: string, node: string) =>
    explain(
      `the replica of ${resource} on ${node} admits no clients, because it sorts text differently from the primary`,
      "Install the same release of the operating system on both nodes.",
    ),
  "replica-outdated": (resource: string, node: string) =>
    explain(
      `the replica of ${resource} on ${node} is not connected to its primary, so clients may read old data`,
    ),
  "needed-down": (name: string) =>
    explain(
      `it needs ${name}, which is down`,
      fixWith`${{ kind: "show", what: "service", name }} for the cause.`,
    ),
  "needed-offline": (pair: string, seen: GroupView) =>
    explain(
      `it needs ${serviceId(pair, seen.name)}, which an admin took offline`,
      fixTo("start both", bringOnline({ pair, seen })),
    ),
  "no-node": (pair: string, nodes: readonly NodeVerdict[]) =>
    explain(`no node can run it, because ${formatList(nodes.map(nodeText))}`, detailsFix(pair)),
  "awaits-primary": (pair: string, primary: MissingPrimary) =>
    explain(missingPrimaryText(primary), detailsFix(pair)),
  moving: ({ detail }: FailoverRecord, isPlanned: boolean, to: string | null) =>
    explain(
      `it is ${isPlanned ? "moving" : "failing over"}${to === null ? "" : ` to ${to}`} (${phrase(detail)})`,
    ),
  changing: ({ owner }: GroupView) =>
    explain(owner ? `it is starting or stopping on ${owner}` : "it is not running on either node"),
  interrupted: (detail: string) => explain(phrase(detail)),
});

const agentFix = "Check the nodes' power and network, then their agents: systemctl status bulkhead-agent.";
const quorumFix = "Start the witness and the other node, or restore their network.";

const without = (witness: string | null): string =>
  witness === null ? "" : ` without the witness ${witness}`;
const nodeText = (verdict: NodeVerdict): string => `${verdict.node} ${detailOf(verdict)}`;
const runningOn = (seen: GroupView): string => `running on ${placeOf(seen)}`;
const partlyRunning = ({ owner }: GroupView): string => `it is running on ${owner ?? "both nodes"}`;
const runningWithout = ({ seen, missing }: SeenGroup): string =>
  `${partlyRunning(seen)} without ${formatList(missing.map(({ name }) => name))}`;

function failureText(failed: readonly ResourceView[]): string {
  return failed
    .map(({ name, failedOn = [], lastFailure }) => {
      const starts = failedOn.filter(({ isAtStart }) => isAtStart).map(({ node }) => node);
      const where = starts.length > 1 ? "either node" : starts[0];
      const what = where ? `${name} doesn't start on ${where}` : `${name} failed`;
      return lastFailure === null ? what : `${what} (${phrase(outputText(lastFailure))})`;
    })
    .join("; ");
}

function bringOnline({ pair, seen }: Pick<SeenGroup, "pair" | "seen">): FixAction {
  return { kind: "group", verb: "online", cluster: pair, group: seen.name };
}

function clearFix({ pair: cluster, seen: { name: group } }: SeenGroup): Fix {
  return fixWith`Fix the error, then ${{ kind: "group", verb: "clear", cluster, group }}. Pacemaker then starts it again.`;
}

function detailsFix(name: string): Fix {
  return fixWith`${{ kind: "show", what: "pair", name }} for details.`;
}

function followerText(follower: InstanceView): string {
  const { node, following } = follower;
  if (following === "copying") return `${node} is copying it`;
  if (following === "interrupted") return `${node} is not receiving its WAL`;
  const lag = lagText(follower);
  return lag === null ? `${node} has caught up` : `${node} is ${lag} behind`;
}
