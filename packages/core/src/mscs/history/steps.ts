/** Builds the steps of a failover. Alerts give exact times but cover only this node; views fill in the rest. */

import { present } from "../../fleet/assert.ts";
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

const eventOf = ({ event }: Step): NonNullable<Step["event"]> => present(event, "the event of a step");

/** Whether both report the same, at whatever time. */
export function isSameStep(a: Step, b: Step): boolean {
  const [first, second] = [eventOf(a), eventOf(b)];
  return a.node === b.node && first.code === second.code && first.subject === second.subject;
}

/** Inserts a step in chronological order. A duplicate keeps the earlier of the two times. */
export function addStep(steps: readonly Step[], step: Step): Step[] {
  const isSame = (other: Step) =>
    isSameStep(other, step) &&
    (Math.abs(other.at - step.at) <= sameStepMs || isSameChange(steps, step, other));
  const at = steps.find(isSame)?.at ?? step.at;
  const others = steps.filter((other) => !isSame(other));
  const all = [...others, { ...step, at: Math.min(at, step.at) }];
  return all.sort((a, b) => a.at - b.at).slice(0, maxSteps);
}

/** A view can show a change long after its alert, for example while an address is held until a promotion. */
function isSameChange(steps: readonly Step[], a: Step, b: Step): boolean {
  const { code, subject } = eventOf(a);
  const isBetween = (step: Step) =>
    step.node === a.node &&
    eventOf(step).subject === subject &&
    eventOf(step).code !== "note" &&
    (step.at - a.at) * (step.at - b.at) < 0;
  return ["online", "offline", "promoted", "demoted"].includes(code) && !steps.some(isBetween);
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
    const step = alertStep(alert, about);
    if (step !== null) all = addStep(all, { at: alert.at, node: alert.node, ...step });
  }
  return all;
}

/** Returns null for alerts that do not affect the group. */
function alertStep(alert: AlertEvent, { resources, from, replicated = [] }: AlertSubject): Happening | null {
  if (alert.kind === "node") return alert.text === "lost" && alert.node === from ? happened("lost") : null;
  if (alert.kind === "fencing") return alert.node === from ? fenceStep(alert) : null;
  const name = resources.get(alert.resource);
  if (name === undefined || alert.status === 1) return null;
  if (hasFailed(alert)) return failureStep(name, alert);
  if (alert.task === "start") return happened(replicated.includes(name) ? "replica" : "online", name);
  if (alert.task === "stop") return happened("offline", name);
  if (alert.task === "promote") return happened("promoted", name);
  return alert.task === "demote" ? happened("demoted", name) : null;
}

/** A primary passes its check with code 8. */
export function hasFailed({ task, rc, status }: AlertEvent): boolean {
  return rc !== 0 && status !== 1 && task !== "notify" && !(task === "monitor" && rc === 8);
}

/** "Operation reboot of n1 by n2 for pacemaker-controld.48@n2: OK (ref=...)". */
function fenceStep({ rc, text }: AlertEvent): Happening {
  const by = / by (\S+) for /.exec(text)?.[1];
  return happened(rc === 0 ? "fenced" : "not-fenced", by);
}

export const taskFailures: Readonly<Record<string, string>> = {
  start: "failed to start",
  stop: "failed to stop",
  promote: "failed to become the primary",
  demote: "failed to become a replica",
};

function failureStep(name: string, { task, text }: AlertEvent): Happening {
  // Pacemaker's own description of a simulated failure is not helpful.
  if (task === "asyncmon") return happened("simulated", name);
  const failure = getOwn(taskFailures, task);
  const event = { code: `failed-${failure ? task : "monitor"}`, subject: name };
  return { text: `${name} ${failure ?? "failed its health check"}: ${text}`, event };
}

/**
 * Drops leading steps in which the group started on its previous owner. They come from late alerts about the
 * previous failover.
 */
export function withoutArrival(steps: Step[], from: string | null): Step[] {
  const isArrival = (step: Step) =>
    (step.node === from ? ["replica", "online", "promoted"] : ["replica"]).includes(eventOf(step).code);
  const first = steps.findIndex((step) => !isArrival(step));
  return from === null || first === 0 ? steps : steps.slice(first < 0 ? steps.length : first);
}

const stepTexts = {
  lost: () => "Lost: no heartbeats received",
  "no-quorum": () => "This side has no quorum",
  online: (name) => `${name} is online`,
  offline: (name) => `${name} is offline`,
  replica: (name) => `${name} is running as a replica`,
  promoted: (name) => `${name} was promoted to primary`,
  demoted: (name) => `${name} was demoted`,
  simulated: (name) => `A failure of ${name} was simulated`,
  fenced: (by) => (by === null ? "Fenced" : `Fenced by ${by}`),
  "not-fenced": (by) => (by === null ? "Fencing it failed" : `Fencing it by ${by} failed`),
} satisfies Record<string, (subject: string | null) => string>;

type StepCode = keyof typeof stepTexts;
type Happening = Required<Pick<Step, "text" | "event">>;

function happened(code: StepCode, subject: string | null = null): Happening {
  return { text: stepTexts[code](subject), event: { code, subject } };
}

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
    found.push({ at, node: from, ...happened("lost") });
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
      found.push({ at, node: resource.owner, ...happened("online", resource.name) });
    if (resource.state === "offline" && old.owner !== null)
      found.push({ at, node: old.owner, ...happened("offline", resource.name) });
  }
  if (before.hasQuorum && !view.hasQuorum) found.push({ at, node: null, ...happened("no-quorum") });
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
  const step = ({ node }: InstanceView, code: StepCode): Step => ({
    at,
    node,
    ...happened(code, name),
  });
  return [
    ...changes
      .filter(({ was, is }) => isPrimary(was) && is.role === "replica")
      .map(({ is }) => step(is, "demoted")),
    ...changes.filter(({ was, is }) => was.role && !is.role).map(({ is }) => step(is, "offline")),
    ...changes
      .filter(({ was, is }) => !serves(was) && serves(is))
      .map(({ is }) => step(is, isPrimary(is) ? "promoted" : "online")),
  ];
}

/** Each stop note gets the timestamp of the stop that it describes. */
function withStopNotes(
  steps: Step[],
  { at, group, from }: Pick<ViewStepInput, "at" | "group" | "from">,
): Step[] {
  const notes = group.resources.flatMap(({ name, stopNote }) => {
    if (stopNote?.node !== from) return [];
    const stop = steps.findLast((step) => isSameStep(step, { at, node: from, ...happened("offline", name) }));
    return [
      {
        at: stop?.at ?? at,
        node: from,
        text: `${name}: ${stopNote.text}`,
        event: { code: "note", subject: name },
      },
    ];
  });
  return notes.filter((note) => !steps.some((step) => isSameStep(step, note))).reduce(addStep, steps);
}

export function nodeState(view: ClusterView | null, name: string | null): NodeState | null {
  return view?.nodes.find((node) => node.name === name)?.state ?? null;
}

function isMember(state: NodeState | null): boolean {
  return state === "up" || state === "paused";
}
