/**
 * Builds the steps of a failover. Alerts give exact times but cover only this node; views fill in the rest.
 * Steps are deduplicated by their text, also across the two nodes, so do not reword a step that both nodes
 * can report.
 */

import { getOwn } from "../../fleet/records.ts";
import { instanceOn } from "../live/instances.ts";
import type { ClusterView, GroupView, InstanceView, NodeState, ResourceView } from "../live/view.ts";
import type { AlertEvent } from "../pacemaker/alerts.ts";
import type { FailoverRecord } from "./failovers.ts";

export type Step = FailoverRecord["steps"][number];

/** Maximum gap between two reports of the same step, allowing for view lag and clock skew. */
const sameStepMs = 5_000;
/** Maximum steps per failover. Only a group that flaps for minutes has more. */
const maxSteps = 60;

/**
 * Maps the CIB IDs of the group's resources to their names. IDs that Bulkhead did not generate map to
 * themselves.
 */
export function resourcesOf(group: GroupView): Map<string, string> {
  return new Map(
    group.resources.flatMap(({ name }) => [
      [name, name],
      [`${group.name}.${name}`, name],
    ]),
  );
}

/** Inserts a step in chronological order. A duplicate keeps the earlier of the two times. */
export function addStep(steps: readonly Step[], step: Step): Step[] {
  const isSame = (other: Step) =>
    other.text === step.text &&
    other.node === step.node &&
    (Math.abs(other.at - step.at) <= sameStepMs || isSameChange(steps, step, other));
  const at = steps.find(isSame)?.at ?? step.at;
  const others = steps.filter((other) => !isSame(other));
  const all = [...others, { ...step, at: Math.min(at, step.at) }];
  return all.sort((a, b) => a.at - b.at).slice(0, maxSteps);
}

/** A view can show a change long after its alert, for example while an address is held until a promotion. */
function isSameChange(steps: readonly Step[], a: Step, b: Step): boolean {
  const [name = ""] = a.text.split(" ");
  const { online, offline, promoted, demoted } = stepTexts;
  const isBetween = ({ at, node, text }: Step) =>
    node === a.node && text.startsWith(`${name} `) && (at - a.at) * (at - b.at) < 0;
  return [online, offline, promoted, demoted].some((text) => text(name) === a.text) && !steps.some(isBetween);
}

interface AlertSubject {
  resources: ReadonlyMap<string, string>;
  from: string | null;
  /** The names of the resources that have a primary. */
  replicated?: readonly string[];
}

export function addAlertSteps(steps: Step[], alerts: readonly AlertEvent[], about: AlertSubject): Step[] {
  let all = steps;
  for (const alert of alerts) {
    const text = alertText(alert, about);
    if (text !== null) all = addStep(all, { at: alert.at, node: alert.node, text });
  }
  return all;
}

/** Returns null for alerts that do not affect the group. */
function alertText(alert: AlertEvent, { resources, from, replicated = [] }: AlertSubject): string | null {
  if (alert.kind === "node") return alert.text === "lost" && alert.node === from ? stepTexts.lost : null;
  if (alert.kind === "fencing") return alert.node === from ? fenceText(alert) : null;
  const name = resources.get(alert.resource);
  if (name === undefined || alert.status === 1) return null;
  if (hasFailed(alert)) return failureText(name, alert);
  if (alert.task === "start")
    return replicated.includes(name) ? stepTexts.replica(name) : stepTexts.online(name);
  if (alert.task === "stop") return stepTexts.offline(name);
  if (alert.task === "promote") return stepTexts.promoted(name);
  return alert.task === "demote" ? stepTexts.demoted(name) : null;
}

/** A primary passes its check with code 8. */
export function hasFailed({ task, rc, status }: AlertEvent): boolean {
  return rc !== 0 && status !== 1 && task !== "notify" && !(task === "monitor" && rc === 8);
}

/** "Operation reboot of n1 by n2 for pacemaker-controld.48@n2: OK (ref=...)". */
function fenceText({ rc, text }: AlertEvent): string {
  const by = / by (\S+) for /.exec(text)?.[1];
  return rc === 0 ? stepTexts.fenced(by ?? null) : stepTexts.notFenced(by ?? null);
}

export const taskFailures: Readonly<Record<string, string>> = {
  start: "failed to start",
  stop: "failed to stop",
  promote: "failed to become the primary",
  demote: "failed to become a replica",
};

function failureText(name: string, { task, text }: AlertEvent): string {
  // Pacemaker's own description of a simulated failure is not helpful.
  if (task === "asyncmon") return `A failure of ${name} was simulated`;
  return `${name} ${getOwn(taskFailures, task) ?? "failed its health check"}: ${text}`;
}

/**
 * Drops leading steps in which the group started on its previous owner. They come from late alerts about the
 * previous failover.
 */
export function withoutArrival(steps: Step[], from: string | null): Step[] {
  const isArrival = ({ node, text }: Step) =>
    text.endsWith(stepTexts.replica("")) ||
    (node === from && [stepTexts.online(""), stepTexts.promoted("")].some((end) => text.endsWith(end)));
  const first = steps.findIndex((step) => !isArrival(step));
  return from === null || first === 0 ? steps : steps.slice(first < 0 ? steps.length : first);
}

const stepTexts = {
  lost: "Lost: no heartbeats received",
  online: (name: string) => `${name} is online`,
  offline: (name: string) => `${name} is offline`,
  replica: (name: string) => `${name} is running as a replica`,
  promoted: (name: string) => `${name} was promoted to primary`,
  demoted: (name: string) => `${name} was demoted`,
  fenced: (by: string | null) => (by === null ? "Fenced" : `Fenced by ${by}`),
  notFenced: (by: string | null) => (by === null ? "Fencing it failed" : `Fencing it by ${by} failed`),
};

export interface ViewStepInput {
  at: number;
  before: ClusterView | null;
  view: ClusterView;
  group: GroupView;
  from: string | null;
}

/** Adds steps for the changes since the previous view. */
export function addViewSteps(steps: Step[], { at, before, view, group, from }: ViewStepInput): Step[] {
  if (before === null) return steps;
  const found: Step[] = [];
  const was = nodeState(before, from);
  const is = nodeState(view, from);
  if (isMember(was) && (is === "down" || is === "unclean"))
    found.push({ at, node: from, text: stepTexts.lost });
  for (const resource of group.resources) {
    const old = before.groups
      .find(({ name }) => name === group.name)
      ?.resources.find(({ name }) => name === resource.name);
    if (old !== undefined && resource.instances !== undefined) {
      found.push(...instanceSteps(old, resource, at));
      continue;
    }
    if (old === undefined || (old.state === resource.state && old.owner === resource.owner)) continue;
    if (resource.state === "online")
      found.push({ at, node: resource.owner, text: stepTexts.online(resource.name) });
    if (resource.state === "offline" && old.owner !== null)
      found.push({ at, node: old.owner, text: stepTexts.offline(resource.name) });
  }
  if (before.hasQuorum && !view.hasQuorum) found.push({ at, node: null, text: "This side has no quorum" });
  return withStopNotes(found.reduce(addStep, steps), { at, group, from });
}

/** In the order in which they happen: the former primary first. */
function instanceSteps(old: ResourceView, { name, instances = [] }: ResourceView, at: number): Step[] {
  const isPrimary = (item: InstanceView) => item.role === "primary";
  const serves = (item: InstanceView) => item.state === "online" && item.role !== "replica";
  const changes = instances.flatMap((is) => {
    const was = instanceOn(old, is.node);
    // An instance on a lost node was not stopped in order.
    return was === undefined || was.state === "unknown" || is.state === "unknown" ? [] : [{ was, is }];
  });
  const step = ({ node }: InstanceView, text: (name: string) => string): Step => ({
    at,
    node,
    text: text(name),
  });
  return [
    ...changes
      .filter(({ was, is }) => isPrimary(was) && is.role === "replica")
      .map(({ is }) => step(is, stepTexts.demoted)),
    ...changes.filter(({ was, is }) => was.role && !is.role).map(({ is }) => step(is, stepTexts.offline)),
    ...changes
      .filter(({ was, is }) => !serves(was) && serves(is))
      .map(({ is }) => step(is, isPrimary(is) ? stepTexts.promoted : stepTexts.online)),
  ];
}

/** Each stop note gets the timestamp of the stop that it describes. */
function withStopNotes(
  steps: Step[],
  { at, group, from }: Pick<ViewStepInput, "at" | "group" | "from">,
): Step[] {
  const notes = group.resources.flatMap(({ name, stopNote }) => {
    if (stopNote?.node !== from) return [];
    const stop = steps.findLast(({ node, text }) => node === from && text === stepTexts.offline(name));
    return [{ at: stop?.at ?? at, node: from, text: `${name}: ${stopNote.text}` }];
  });
  return notes.filter((note) => steps.every(({ text }) => text !== note.text)).reduce(addStep, steps);
}

export function nodeState(view: ClusterView | null, name: string | null): NodeState | null {
  return view?.nodes.find((node) => node.name === name)?.state ?? null;
}

function isMember(state: NodeState | null): boolean {
  return state === "up" || state === "paused";
}
