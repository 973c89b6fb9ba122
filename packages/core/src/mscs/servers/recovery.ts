/** Decides what a node reports about a running server, and when it asks Pacemaker to restart it. */

import { outputText } from "../../fleet/index.ts";
import { type JointVerdict, probesOf, unacceptedMs } from "../../probes/index.ts";
import { takeoverObstacle } from "../checks/catalog.ts";
import { groupViewOf } from "../commands/objects.ts";
import { isOutOfConnections, stateOn } from "../live/instances.ts";
import type { ClusterView, ResourceView, ServerObservation } from "../live/view.ts";
import { resourceType } from "../resources/types.ts";
import type { GroupServer } from "./processes.ts";

/** A server that hangs is restarted once its connections have waited this long. */
export const hungMs = 10_000;
/** After a restart that did not help, the other node is more promising than a long wait. */
const restartGraceMs = 15_000;
/** A check that finds an outage reports it within this time. */
const proofSlackMs = 8_000;

export interface ServerFacts extends GroupServer {
  node: string;
  view: ClusterView;
  /** Since the server started, or the agent began to watch it. */
  ageMs: number;
  /** Null until its probes have one. */
  verdict: JointVerdict | null;
  hasPassed: boolean;
  /** `changed`: it got other probes while it was running. `restarted`: this agent had it restarted. */
  origin: "started" | "restarted" | "changed";
  /** `isStuck`: none of its threads works or waits for a client, so it is not just busy or at its connection limit. */
  queue: { port: number; stalledMs: number; isStuck: boolean } | null;
  /** Why its queue has not been read for a while. */
  queueError: string | null;
  /** For a replicated primary: since its check has last logged in and reported. */
  proofAgeMs?: number;
}

function viewOf({ group, resource }: GroupServer, view: ClusterView): ResourceView | undefined {
  return groupViewOf(view, group.name)?.resources.find(({ name }) => name === resource.name);
}

/** Changes with every restart after a failure. Null unless the server should serve clients on this node now. */
export function runOf(server: GroupServer, view: ClusterView, node: string): number | null {
  const seen = viewOf(server, view);
  if (!seen || view.isMaintenance || stateOn(seen, node) !== "online") return null;
  return seen.runs === "replicated" && seen.owner !== node ? null : failuresOn(seen, node);
}

function failuresOn(seen: ResourceView | undefined, node: string): number {
  return seen?.failedOn?.find((each) => each.node === node)?.count ?? 0;
}

export function observeServer(facts: ServerFacts): ServerObservation[] {
  const { node, verdict, queue, queueError, resource } = facts;
  const found: ServerObservation[] = [];
  if (verdict?.unasked) found.push({ node, kind: "unable", text: verdict.unasked });
  else if (verdict?.health === "healthy") found.push({ node, kind: "passing", text: "" });
  else if (verdict) found.push({ node, kind: failureKind(facts), text: verdict.text ?? "" });
  if (queue && queue.stalledMs >= unacceptedMs)
    found.push({ node, kind: "unaccepted", text: `it accepts no connections on port ${queue.port}` });
  if (queueError !== null && probesOf(resource).length === 0)
    found.push({ node, kind: "unwatched", text: queueError });
  if (lacksProof(facts)) found.push({ node, kind: "unproven", text: "" });
  return found;
}

/** Pacemaker keeps showing a primary as online while its checks hang. A lack of connections has its own state. */
function lacksProof(facts: ServerFacts): boolean {
  const { proofAgeMs = 0, ageMs, resource, view } = facts;
  const seen = viewOf(facts, view);
  const limitMs = (resource.looksAliveS ?? 1) * 2_000 + proofSlackMs;
  return Math.min(proofAgeMs, ageMs) > limitMs && seen !== undefined && !isOutOfConnections(seen);
}

function failureKind(facts: ServerFacts): ServerObservation["kind"] {
  const { hasPassed, origin, ageMs, resource } = facts;
  if (hasPassed) return "failing";
  if (origin === "changed") return "on-trial";
  const isHurried = origin === "restarted" && resource.pendingTimeoutS === null && hasStandby(facts);
  const graceS = resource.pendingTimeoutS ?? resourceType(resource.type).defaults.pendingTimeoutS;
  return ageMs < (isHurried ? restartGraceMs : graceS * 1_000) ? "starting" : "failing";
}

function hasStandby(facts: ServerFacts): boolean {
  const { node, view, group, resource } = facts;
  const peer = view.nodes.find(({ name, state }) => name !== node && state === "up")?.name;
  const seen = groupViewOf(view, group.name);
  if (peer === undefined || !seen || resource.restart.action !== "failover") return false;
  return (
    takeoverObstacle(view.cluster, seen, peer) === null &&
    !seen.bans?.some((ban) => ban.node === peer) &&
    group.resources.every(
      (each) =>
        (each.possibleOwners.length === 0 || each.possibleOwners.includes(peer)) &&
        failuresOn(viewOf({ ...facts, resource: each }, view), peer) <= each.restart.threshold,
    )
  );
}

/** Null unless Pacemaker should treat the server as failed. */
export function whyRestart(facts: ServerFacts): string | null {
  const { node, view, group, resource, queue } = facts;
  const members = groupViewOf(view, group.name)?.resources ?? [];
  // A restart repairs no disk, and a stop that waits for one gets the node fenced. Neither helps a server whose dependency is sick.
  const isExplained = members.some(({ name, observations = [] }) =>
    observations.some(
      (one) =>
        one.node === node &&
        (one.kind === "outage" ||
          one.kind === "impairment" ||
          (isSick(one) && resource.dependsOn.includes(name))),
    ),
  );
  const isLast = failuresOn(viewOf(facts, view), node) >= resource.restart.threshold && !hasStandby(facts);
  if (isExplained || (isLast && probesOf(resource)[0]?.whenAllFail !== "stop")) return null;
  const found = observeServer(facts);
  const failing = found.find(({ kind }) => kind === "failing");
  if (failing) return `its probe fails: ${outputText(failing.text)}`;
  const isHung =
    queue?.isStuck && queue.stalledMs >= hungMs && !found.some(({ kind }) => kind === "starting");
  const unaccepted = found.find(({ kind }) => kind === "unaccepted");
  return isHung && unaccepted ? outputText(unaccepted.text) : null;
}

const isSick = ({ kind }: ServerObservation): boolean =>
  kind === "failing" || kind === "starting" || kind === "unaccepted";
