/**
 * Raises a live CIB to the latest revision without restarting anything (docs/internals/decisions/0016). That is one
 * write, which keeps the admin's manual changes.
 *
 * The exception is a disk or NFS share that still has its stock agent, as in a cluster that was just adopted. Pacemaker
 * restarts a resource whose agent changes, so that write happens during a hold, in which Pacemaker only probes. The
 * hold is removed once the new agents have found their resources running.
 */
import {
  type CibModel,
  compileCib,
  type MscsPolicy,
  readRevision,
  readTrials,
  recordedModel,
  revisionProperty,
  type Trials,
} from "@bulkhead/core/mscs";
import { child, childrenNamed, element, type XmlElement } from "../xml.ts";
import { cibTime, withItems } from "./edit.ts";
import { histories, onlineStates } from "./histories.ts";
import { isAsWritten } from "./inspect.ts";
import { targetOf } from "./kept-settings.ts";
import { mergeCib, ownedElements, recordedObjects, recordedProperty, sectionItems } from "./merge.ts";
import { runtimePrefix } from "./runtime-state.ts";
import { idOf } from "./sections.ts";

/** Transient node attribute: the latest revision that the node's agent supports. */
export const supportAttribute = "bulkhead-supports";
const holdId = `${runtimePrefix}upgrade`;
/** A resource default with which releases up to 0.6.0 begin a new pair. */
const fenceDelayId = `${runtimePrefix}fence-delay`;

export function revisionOf(live: XmlElement): number {
  return readRevision(recordedProperty(live, revisionProperty));
}

export function trialsOf(live: XmlElement): Trials {
  return readTrials((name) => recordedProperty(live, name));
}

/** The policy compiled for the live CIB's revision and trials. */
export function modelFor(live: XmlElement, policy: MscsPolicy): CibModel {
  return recordedModel(policy, (name) => recordedProperty(live, name));
}

/** The latest revision that a node's agent has announced, or 0 if it has announced none. */
export function supportedRevision(live: XmlElement, node: string): number {
  return readRevision(transientAttribute(live, node, supportAttribute));
}

/** Undefined if it is not set, or if the node is offline. */
export function transientAttribute(live: XmlElement, node: string, name: string): string | undefined {
  const state = onlineStates(live).find(({ attributes }) => attributes["uname"] === node);
  const pairs = (child(state, "transient_attributes")?.children ?? []).flatMap((set) => set.children);
  return pairs.find(({ attributes }) => attributes["name"] === name)?.attributes["value"];
}

/** True if the latest revision changes the resource agent of any group member. */
export function changesAgents(live: XmlElement, policy: MscsPolicy): boolean {
  const agentsOf = ({ groups }: CibModel) =>
    groups
      .flatMap(({ members }) => members.map(({ id, agent }) => JSON.stringify([id, agent])))
      .sort()
      .join();
  return agentsOf(modelFor(live, policy)) !== agentsOf(compileCib(policy));
}

/** `live` must already contain this policy. */
export function withLatestRevision(live: XmlElement, policy: MscsPolicy): XmlElement {
  const after = compileCib(policy, trialsOf(live));
  return withModel(withoutDefaults(live, fenceDelayId), modelFor(live, policy), after);
}

/** Replaces the model that `live` contains. Manual changes are preserved and still count as drift. */
export function withModel(live: XmlElement, before: CibModel, after: CibModel): XmlElement {
  return ownedElements(targetOf(live, before).sections).reduce(
    (cib, { section, item: written }) => {
      const found = sectionItems(live, section).find(hasIdOf(written));
      if (found !== undefined && isAsWritten(found, written)) return cib;
      const keep = (item: XmlElement) => (found === undefined ? [] : [withChanges(item, { written, found })]);
      return withItems(cib, section, (items) =>
        items.flatMap((item) => (hasIdOf(written)(item) ? keep(item) : item)),
      );
    },
    mergeCib(live, after),
  );
}

function withoutDefaults(cib: XmlElement, id: string): XmlElement {
  return withItems(cib, "rsc_defaults", (sets) => sets.filter(({ attributes }) => attributes["id"] !== id));
}

/**
 * Three-way merge: applies the changes from `written` to `next` onto `found`, except where the admin has
 * changed the value.
 */
function withChanges(
  next: XmlElement,
  { written, found }: { written: XmlElement; found: XmlElement },
): XmlElement {
  const isUntouched = ([name]: [string, string]) => found.attributes[name] === written.attributes[name];
  const revised = Object.entries(next.attributes).filter(isUntouched);
  const manual = Object.entries(found.attributes).filter((entry) => !isUntouched(entry));
  const children = found.children.flatMap((part) => {
    const [was, is] = [written.children.find(hasIdOf(part)), next.children.find(hasIdOf(part))];
    if (was === undefined) return [part];
    return is === undefined ? [] : [withChanges(is, { written: was, found: part })];
  });
  const added = next.children.filter((part) => ![...written.children, ...found.children].some(hasIdOf(part)));
  const attributes = Object.fromEntries([...revised, ...manual]);
  const merged = { ...found, attributes, children: [...children, ...added] };
  return memberOrder(found) === memberOrder(written) ? withMemberOrder(merged, next) : merged;
}

function memberOrder(group: XmlElement): string {
  return childrenNamed(group, "primitive").map(idOf).join();
}

/** Sorts the members as in `model`. They go last, because the schema requires that. */
function withMemberOrder(group: XmlElement, model: XmlElement): XmlElement {
  const members = childrenNamed(model, "primitive").flatMap((member) =>
    group.children.filter(hasIdOf(member)),
  );
  return { ...group, children: [...group.children.filter((part) => !members.includes(part)), ...members] };
}

/**
 * The hold is a resource default, so it also covers foreign resources that depend on ours. It expires at
 * `untilMs` (epoch).
 */
export function withHold(cib: XmlElement, untilMs: number): XmlElement {
  const end = element("date_expression", { id: `${holdId}-end`, operation: "lt", end: cibTime(untilMs) });
  const hold = element("meta_attributes", { id: holdId, score: "INFINITY" }, [
    element("rule", { id: `${holdId}-rule`, score: "0" }, [end]),
    element("nvpair", { id: `${holdId}-maintenance`, name: "maintenance", value: "true" }),
  ]);
  const ours = recordedObjects(cib);
  const held = withItems(cib, "rsc_defaults", (sets) => [hold, ...sets]);
  return withItems(held, "resources", (items) =>
    items.map((item) => (ours.has(item.attributes["id"] ?? "") ? withoutOverride(item) : item)),
  );
}

/** Some tools leave `maintenance=false` behind, which would override the hold. */
function withoutOverride(item: XmlElement): XmlElement {
  const isMark = ({ attributes }: XmlElement) =>
    attributes["name"] === "maintenance" && /^(false|off|no|n|0)$/i.test(attributes["value"] ?? "");
  const isOnlyMark = ({ children }: XmlElement) => children.length > 0 && children.every(isMark);
  const children = item.children.filter((part) => !isMark(part) && !isOnlyMark(part));
  return { ...item, children: children.map(withoutOverride) };
}

export function isHeld(live: XmlElement): boolean {
  return sectionItems(live, "rsc_defaults").some(({ attributes }) => attributes["id"] === holdId);
}

export function withoutHold(live: XmlElement): XmlElement {
  return withoutDefaults(live, holdId);
}

/**
 * True once the hold has canceled all monitors. A monitor that Pacemaker starts or cancels while it changes
 * the agent hangs for minutes.
 */
export function isQuiet(live: XmlElement): boolean {
  return histories(live).every(({ record }) => !hasRunningCheck(record?.children ?? []));
}

/** A monitor's record remains after the monitor has failed or the resource has stopped. */
function hasRunningCheck(operations: readonly XmlElement[]): boolean {
  const records = operations
    .map(({ attributes }) => attributes)
    .filter(({ id = "" }) => !id.endsWith("_last_failure_0"));
  const lastAction = Number(records.find(({ interval }) => interval === "0")?.["call-id"] ?? 0);
  // Pacemaker records a pending operation with call ID -1.
  return records.some(
    ({ interval, "call-id": call }) => interval !== "0" && (call === "-1" || Number(call) > lastAction),
  );
}

/** Members whose history on some node still refers to their previous agent. */
export function outdatedMembers(live: XmlElement): string[] {
  const ids = histories(live)
    .filter(
      ({ member, record }) =>
        record && ["provider", "type"].some((name) => record.attributes[name] !== member.attributes[name]),
    )
    .map(({ member }) => member.attributes["id"] ?? "");
  return [...new Set(ids)];
}

/** The members that have a failed stop in their history on an online node. */
export function failedStops(live: XmlElement): string[] {
  // Pacemaker records a pending operation with call ID -1.
  const isFailedStop = ({ attributes }: XmlElement) =>
    attributes["operation"] === "stop" && attributes["call-id"] !== "-1" && attributes["rc-code"] !== "0";
  const ids = histories(live)
    .filter(({ record }) => record?.children.some(isFailedStop))
    .map(({ member }) => member.attributes["id"] ?? "");
  return [...new Set(ids)];
}

export function isProbed(live: XmlElement): boolean {
  // Pacemaker records a pending operation with call ID -1.
  const hasResult = ({ attributes }: XmlElement) => attributes["call-id"] !== "-1";
  return (
    outdatedMembers(live).length === 0 &&
    histories(live).every(({ record }) => record?.children.some(hasResult))
  );
}

function hasIdOf({ name, attributes }: XmlElement): (other: XmlElement) => boolean {
  return (other) => other.name === name && other.attributes["id"] === attributes["id"];
}
