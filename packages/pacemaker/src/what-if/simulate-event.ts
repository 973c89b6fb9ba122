/** Applies a what-if event to a CIB, partly by editing it and partly through crm_simulate options. */

import { getOwn } from "@bulkhead/core/fleet";
import {
  type Membership,
  type MscsGroup,
  type MscsPolicy,
  type PairState,
  parsePacemakerDuration,
  promotionScoreAttribute,
  resourceId,
  runsOf,
  type WhatIfEvent,
} from "@bulkhead/core/mscs";
import { withBans, withNodeAttribute, withOffline, withPin } from "../cib/edit.ts";
import { isPromotable } from "../cib/group-parts.ts";
import { mergeCib, sectionItems } from "../cib/merge.ts";
import { modelToWrite } from "../cib/trials.ts";
import { child, childrenNamed, type XmlElement } from "../xml.ts";

const farFutureMs = Date.UTC(2100, 0);

interface EventInput {
  policy: MscsPolicy;
  state: PairState;
  event: WhatIfEvent;
  membership: Membership;
  /** Maps each CIB ID to the node where the resource runs. */
  running: ReadonlyMap<string, string>;
}

/** Returns the edited CIB and the crm_simulate options for the event. */
export function simulationOf(cib: XmlElement, input: EventInput): { cib: XmlElement; args: string[] } {
  const { event, membership } = input;
  return {
    cib: withQuorum(
      withoutFenced(withUnseen(applyEventEdits(cib, input), input), input),
      membership.hasQuorum,
    ),
    args: [
      ...membership.lost.filter((node) => isUp(input.state, node)).map((node) => `--node-fail=${node}`),
      ...(event.kind === "nodeReturn" ? [`--node-up=${event.node}`] : []),
      ...failureArgs(cib, input),
    ],
  };
}

/** Sets quorum in the CIB, because crm_simulate's quorum option has no effect without another event. */
function withQuorum(cib: XmlElement, hasQuorum: boolean): XmlElement {
  return { ...cib, attributes: { ...cib.attributes, "have-quorum": hasQuorum ? "1" : "0" } };
}

function isUp(state: PairState, node: string): boolean {
  return state.nodes.some((item) => item.name === node && item.state !== "down");
}

function applyEventEdits(cib: XmlElement, { policy, state, event, running }: EventInput): XmlElement {
  switch (event.kind) {
    case "nodePause":
      return event.mode === "drain"
        ? withNodeAttribute(cib, event.node, { name: "standby", value: "on" })
        : withBans(
            cib,
            event.node,
            policy.groups
              .map((group) => group.name)
              .filter((name) => getOwn(state.owners, name) !== event.node),
          );
    case "move":
      return withPin(cib, { by: "what-if", group: event.group, to: event.to, untilMs: farFutureMs });
    case "policy":
      return withNewPolicy(cib, { before: policy, after: event.policy, state });
    case "resourceFailure":
      return withoutOldFailure(cib, running, resourceId(event.group, event.resource, policy.engine));
    default:
      return cib;
  }
}

/**
 * Removed groups are taken offline rather than deleted. Pacemaker stops deleted resources all at once, which
 * would unmount a disk under its running database.
 */
function withNewPolicy(
  cib: XmlElement,
  { before, after, state }: { before: MscsPolicy; after: MscsPolicy; state: PairState },
): XmlElement {
  const gone = without(before.groups, after.groups).map((group) => ({ ...group, antiAffinity: [] }));
  const added = without(after.groups, before.groups).map((group) => group.name);
  const merged = mergeCib(cib, modelToWrite(cib, { ...after, groups: [...after.groups, ...gone] }));
  const paused = state.nodes.filter((node) => node.state === "paused").map((node) => node.name);
  const replicated = sectionItems(cib, "resources")
    .filter(isPromotable)
    .map((clone) => child(clone, "primitive")?.attributes["id"] ?? "");
  const banned = paused.reduce(
    (now, node) => withBans(now, node, added),
    withPromotionScores(merged, after, replicated),
  );
  return gone.reduce((now, group) => withOffline(now, group.name, true), banned);
}

function without(groups: readonly MscsGroup[], others: readonly MscsGroup[]): MscsGroup[] {
  return groups.filter((group) => others.every((other) => other.name !== group.name));
}

/** The simulation runs no resource agents, so it assumes that either node of a new resource can be promoted. */
export function withPromotionScores(
  cib: XmlElement,
  policy: MscsPolicy,
  known: readonly string[] = [],
): XmlElement {
  const ids = policy.groups.flatMap(({ name, resources }) =>
    resources
      .filter((item) => runsOf(item) === "replicated")
      .map((item) => resourceId(name, item.name, policy.engine)),
  );
  return ids
    .filter((id) => !known.includes(id))
    .flatMap((id) => policy.nodes.map(({ node }) => ({ node, name: promotionScoreAttribute(id) })))
    .reduce((next, { node, name }) => withNodeAttribute(next, node, { name, value: "1000" }), cib);
}

/**
 * A node that starts alone has never seen its peer, so Pacemaker has no status for the peer and fences it
 * first.
 */
function withUnseen(cib: XmlElement, { state, membership }: EventInput): XmlElement {
  const unseen = membership.lost.filter((node) => !isUp(state, node));
  const isSeen = (item: XmlElement) => !unseen.includes(item.attributes["uname"] ?? "");
  return withStatus(cib, (states) => states.filter(isSeen));
}

/**
 * After fencing a node, Pacemaker erases its history and reschedules. crm_simulate runs only the first
 * transition, in which a failure on that node could still ban a resource everywhere.
 */
function withoutFenced(cib: XmlElement, { policy, membership }: EventInput): XmlElement {
  if (policy.fencing === null || !membership.hasQuorum) return cib;
  const isRefusal = ({ attributes }: XmlElement) => attributes["id"]?.endsWith("_last_failure_0") === true;
  return membership.lost.reduce((now, node) => mapStatus(now, node, (item) => pruned(item, isRefusal)), cib);
}

/** Recursively removes the matching elements. */
function pruned(item: XmlElement, isMeant: (inner: XmlElement) => boolean): XmlElement {
  const children = item.children.filter((inner) => !isMeant(inner)).map((inner) => pruned(inner, isMeant));
  return { ...item, children };
}

/**
 * A resource's last failure has its own record. If a probe wrote it, its parameters differ from those of the
 * injected failure, and Pacemaker would treat that as a parameter change and clear all failures.
 */
function withoutOldFailure(cib: XmlElement, running: EventInput["running"], rsc: string): XmlElement {
  const id = `${rsc}_last_failure_0`;
  return mapStatus(cib, running.get(rsc), (item) =>
    pruned(item, ({ attributes }) => attributes["id"] === id),
  );
}

/**
 * Injects one failure per count, up to the number that triggers a failover. A stopped resource cannot fail.
 */
function failureArgs(cib: XmlElement, { policy, state, event, running }: EventInput): string[] {
  if (event.kind !== "resourceFailure") return [];
  const rsc = resourceId(event.group, event.resource, policy.engine);
  const node = running.get(rsc);
  if (node === undefined) return [];
  const group = policy.groups.find(({ name }) => name === event.group);
  const threshold = group?.resources.find(({ name }) => name === event.resource)?.restart.threshold ?? 0;
  const object = `${event.group}/${event.resource}`;
  const before = state.failCounts.find((item) => item.node === node && item.resource === object)?.count ?? 0;
  const failure = `--op-inject=${rsc}_monitor_${monitorIntervalMs(cib, rsc)}@${node}=7`;
  return Array<string>(Math.max(1, Math.min(event.times, threshold + 1) - before)).fill(failure);
}

/** The interval of a primitive's quick monitor in milliseconds, or 0 if it has no recurring monitor. */
function monitorIntervalMs(cib: XmlElement, rsc: string): number {
  const primitive = sectionItems(cib, "resources")
    .flatMap((item) => [item, ...item.children])
    .find((item) => item.name === "primitive" && item.attributes["id"] === rsc);
  const intervals = childrenNamed(child(primitive, "operations"), "op")
    .filter((op) => op.attributes["name"] === "monitor")
    .map((op) => parsePacemakerDuration(op.attributes["interval"] ?? "0") ?? 0);
  return intervals.find((ms) => ms > 0) ?? 0;
}

function mapStatus(
  cib: XmlElement,
  node: string | undefined,
  change: (item: XmlElement) => XmlElement,
): XmlElement {
  const inStatus = (item: XmlElement) => (item.attributes["uname"] === node ? change(item) : item);
  return withStatus(cib, (states) => states.map(inStatus));
}

function withStatus(cib: XmlElement, change: (states: XmlElement[]) => XmlElement[]): XmlElement {
  const children = cib.children.map((item) =>
    item.name === "status" ? { ...item, children: change(item.children) } : item,
  );
  return { ...cib, children };
}
