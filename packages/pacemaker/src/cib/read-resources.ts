/** Parses CIB resources: primitives with their operations, clones, and groups with their failback window. */
import {
  type CibClone,
  type CibGroup,
  type CibOperation,
  type CibPrimitive,
  cloneGroupMeta,
  isTrue,
  parsePacemakerDuration,
} from "@bulkhead/core/mscs";
import { child, childrenNamed, type XmlElement } from "../xml.ts";
import { valuesOf } from "./attribute-sets.ts";
import { withoutRuntimeState } from "./runtime-state.ts";
import { idOf } from "./sections.ts";

/** Pacemaker's timeout for an operation without one, unless `op_defaults` sets another. */
export const usualTimeoutS = 20;

export const isClone = ({ name }: XmlElement): boolean => name === "clone" || name === "master";

const metaOf = (item: XmlElement) => valuesOf(withoutRuntimeState(item), "meta_attributes");

/** `timeoutS` is the cluster's default. Start and stop happen without a definition, so they are always listed. */
export function readPrimitive(item: XmlElement, timeoutS: number): CibPrimitive {
  const { id = "", class: agentClass = "", provider, type = "" } = item.attributes;
  const defined = operationElements(item).flatMap((op) => readOperation(op, timeoutS) ?? []);
  const implicit = (["start", "stop"] as const)
    .filter((name) => agentClass !== "stonith" && !defined.some((other) => other.name === name))
    .map((name) => ({ name, intervalS: 0, timeoutS }));
  return {
    id,
    agent: {
      class: agentClass as CibPrimitive["agent"]["class"],
      provider: agentClass === "ocf" ? (provider ?? null) : null,
      type,
    },
    attributes: valuesOf(item, "instance_attributes"),
    meta: metaOf(item),
    operations: [...implicit, ...defined],
  };
}

export function readGroup(item: XmlElement, timeoutS: number): CibGroup {
  const { ordered, ...meta } = metaOf(item);
  return {
    id: idOf(item),
    meta: ordered === undefined || isTrue(ordered) ? meta : { ...meta, ordered: "false" },
    failbackHours: item.children.filter((set) => isFailbackWindow(set, item)).flatMap(windowHours),
    startsOffline: startsOffline(item),
    members: childrenNamed(item, "primitive").map((member) => readPrimitive(member, timeoutS)),
  };
}

/** Null for a cloned group. */
export function readClone(item: XmlElement, timeoutS: number): CibClone | null {
  const primitive = child(item, "primitive");
  if (primitive === undefined) return null;
  const meta = { ...metaOf(item), ...(item.name === "master" && { promotable: "true" }) };
  return {
    id: idOf(item),
    group: metaOf(item)[cloneGroupMeta] ?? null,
    meta,
    startsOffline: startsOffline(item),
    primitive: readPrimitive(primitive, timeoutS),
  };
}

/** Bulkhead uses priority 0 to mark what does not start automatically. */
function startsOffline(item: XmlElement): boolean {
  const meta = valuesOf(item, "meta_attributes");
  return meta["target-role"] === "Stopped" && meta["priority"] === "0";
}

export function operationElements(primitive: XmlElement): XmlElement[] {
  return childrenNamed(child(primitive, "operations"), "op");
}

/** An operation's options can be attributes, or values in its sets. */
export function operationOptions(op: XmlElement): Record<string, string> {
  return { ...valuesOf(op, "instance_attributes"), ...valuesOf(op, "meta_attributes"), ...op.attributes };
}

export const secondsOf = (text = ""): number => (parsePacemakerDuration(text) ?? 0) / 1000;

/** Pacemaker 2.1 renamed Master and Slave. */
export function roleOf(text = "Started"): string {
  const roles = new Map([
    ["master", "Promoted"],
    ["slave", "Unpromoted"],
    ["started", "Started"],
  ]);
  return roles.get(text.toLowerCase()) ?? text;
}

const operationNames = ["start", "stop", "monitor", "asyncmon", "promote", "demote", "notify"] as const;
const failureActions = ["block", "ignore", "stop", "demote"] as const;

/** Null for an operation that the model has no name for, that is disabled, or that checks a stopped resource. */
function readOperation(op: XmlElement, timeoutS: number): CibOperation | null {
  const options = operationOptions(op);
  const {
    interval,
    timeout,
    "start-delay": delay,
    enabled = "true",
    bulkhead_scheduled_for: scheduledFor,
  } = options;
  const name = operationNames.find((known) => known === op.attributes["name"]);
  const role = roleOf(options["role"]);
  if (name === undefined || role === "Stopped" || !isTrue(enabled)) return null;
  const onFail = failureActions.find((known) => known === options["on-fail"]);
  const checkLevel = Number(options["OCF_CHECK_LEVEL"] ?? 0);
  const meta = valuesOf(op, "meta_attributes");
  return {
    name,
    intervalS: secondsOf(interval),
    timeoutS: Math.ceil(secondsOf(timeout)) || timeoutS,
    ...((role === "Promoted" || role === "Unpromoted") && { role }),
    ...(checkLevel > 0 && { checkLevel }),
    ...(scheduledFor !== undefined && { scheduledFor }),
    ...(onFail && { onFail }),
    ...(delay !== undefined && { startDelayMs: parsePacemakerDuration(delay) ?? 0 }),
    ...(Object.keys(meta).length > 0 && { meta }),
  };
}

/** True for the set with which Bulkhead disables stickiness during the failback hours. */
export function isFailbackWindow(set: XmlElement, group: XmlElement): boolean {
  return set.name === "meta_attributes" && idOf(set) === `${idOf(group)}-failback`;
}

function windowHours(set: XmlElement): string[] {
  return childrenNamed(child(set, "rule"), "date_expression").flatMap(
    (expression) => child(expression, "date_spec")?.attributes["hours"] ?? [],
  );
}
