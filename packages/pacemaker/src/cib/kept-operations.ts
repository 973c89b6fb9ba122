/** Applies a resource's timeouts, checks and restart delay to the operations that an admin wrote. */
import { type CibOperation, type CibPrimitive, timingOf, withinDay } from "@bulkhead/core/mscs";
import { child, element, type XmlElement } from "../xml.ts";
import { operationElements, operationOptions, secondsOf } from "./read-resources.ts";
import { idOf } from "./sections.ts";
import { operationElement } from "./write.ts";

/** A primitive as it is in the CIB, and as its policy compiles. */
interface PrimitiveChange {
  found: CibPrimitive;
  wanted: CibPrimitive;
}

/** Changes only what differs in the terms of the fleet file. Other operations and options stay. */
export function withOperations(item: XmlElement, change: PrimitiveChange): XmlElement {
  const [has, wants] = [timingOf(change.found), timingOf(change.wanted)];
  let changed = item;
  if (has.pendingTimeoutS !== wants.pendingTimeoutS)
    for (const name of ["start", "stop"])
      changed = withOptions(changed, name, { timeout: `${wants.pendingTimeoutS}s` });
  if (has.delayMs !== wants.delayMs) {
    const delayMs = change.wanted.operations.find(({ name }) => name === "start")?.startDelayMs ?? 0;
    changed = withOptions(changed, "start", { "start-delay": `${delayMs}ms` });
  }
  changed = withMonitors(changed, change);
  if (has.isBlocking !== wants.isBlocking)
    for (const name of ["start", "monitor", "asyncmon"])
      changed = withOptions(changed, name, { "on-fail": wants.isBlocking ? "block" : "restart" });
  return changed;
}

function withElements(item: XmlElement, children: XmlElement[]): XmlElement {
  const old = child(item, "operations");
  if (old === undefined)
    return { ...item, children: [...item.children, element("operations", {}, children)] };
  return { ...item, children: item.children.map((part) => (part === old ? { ...old, children } : part)) };
}

/** Sets options on all operations with that name, or defines one. */
function withOptions(item: XmlElement, name: string, options: Record<string, string>): XmlElement {
  const all = operationElements(item);
  const isNamed = ({ attributes }: XmlElement) => attributes["name"] === name;
  const added = all.some(isNamed)
    ? []
    : [element("op", { id: `${idOf(item)}.${name}`, name, interval: "0s" })];
  return withElements(
    item,
    [...all, ...added].map((op) =>
      isNamed(op) ? { ...op, attributes: { ...op.attributes, ...options } } : op,
    ),
  );
}

const intervalOf = (op: XmlElement): number =>
  op.attributes["name"] === "monitor" ? secondsOf(operationOptions(op)["interval"]) : 0;

/** Adds the checks that are missing, because Bulkhead would otherwise show a failed resource as online. */
function withMonitors(item: XmlElement, { found, wanted }: PrimitiveChange): XmlElement {
  let all = operationElements(item);
  for (const monitor of wanted.operations.filter(({ name }) => name === "monitor")) {
    const isSameRole = ({ role }: CibOperation) => (role === "Promoted") === (monitor.role === "Promoted");
    const { looksAlive, isAlive } = timingOf({ ...found, operations: found.operations.filter(isSameRole) });
    const existing = monitor.checkLevel === undefined ? looksAlive : isAlive;
    // The fleet file has no interval for a replica.
    if (existing && (monitor.role === "Unpromoted" || withinDay(existing.intervalS) === monitor.intervalS))
      continue;
    const old = existing && all.find((op) => intervalOf(op) === existing.intervalS);
    // Pacemaker identifies a monitor by its interval.
    const taken = new Set(all.filter((op) => op !== old).map(intervalOf));
    let { intervalS } = monitor;
    while (taken.has(intervalS)) intervalS += 1;
    if (existing?.intervalS === intervalS) continue;
    all = old
      ? all.map((op) =>
          op === old ? { ...op, attributes: { ...op.attributes, interval: `${intervalS}s` } } : op,
        )
      : [...all, operationElement(`${idOf(item)}.bulkhead`, { ...monitor, intervalS })];
  }
  return withElements(item, all);
}
