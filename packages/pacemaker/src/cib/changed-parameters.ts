/**
 * Pacemaker stops a changed resource with its old parameters only if it started that resource itself. If a probe found
 * it running, as after `mscs clear`, the stop gets the new ones and misses the old address, mount or server. Such a
 * resource must be stopped before its parameters change.
 */
import { element, type XmlElement } from "../xml.ts";
import { valuesOf } from "./attribute-sets.ts";
import { cibTime, withItems } from "./edit.ts";
import { histories } from "./histories.ts";
import { runtimePrefix } from "./runtime-state.ts";
import { descendants, idOf, sectionItems } from "./sections.ts";

const banPrefix = `${runtimePrefix}change-`;
/** Running or promoted, and the degraded form of each. */
const runningCodes: readonly string[] = ["0", "8", "190", "191"];

/** The resources that Pacemaker would stop with the parameters of `next`. */
export function stoppedWrongly(live: XmlElement, next: XmlElement): string[] {
  const wanted = sectionItems(next, "resources").flatMap(descendants);
  const found = histories(live).filter(({ member, record }) => {
    const probe = unstartedProbe(record?.children ?? []);
    const after = wanted.find((item) => item.name === "primitive" && idOf(item) === idOf(member));
    if (probe === undefined || after === undefined) return false;
    // An agent that can reload lists the parameters for which it cannot.
    const restartFor = probe.attributes["op-force-restart"]?.split(" ");
    return changedNames(member, after).some((name) => restartFor?.includes(name) ?? true);
  });
  return [...new Set(found.map(({ member }) => idOf(member)))];
}

/** The probe that found the resource running, unless Pacemaker has begun a start or stop since. */
function unstartedProbe(operations: readonly XmlElement[]): XmlElement | undefined {
  const last = operations.find((item) => idOf(item).endsWith("_last_0"));
  if (["start", "stop"].includes(last?.attributes["operation"] ?? "")) return undefined;
  return operations.find(
    ({ attributes: { operation, interval, "rc-code": code = "" } }) =>
      operation === "monitor" && interval === "0" && runningCodes.includes(code),
  );
}

function changedNames(before: XmlElement, after: XmlElement): string[] {
  const [was, is] = [valuesOf(before, "instance_attributes"), valuesOf(after, "instance_attributes")];
  return Object.keys({ ...was, ...is }).filter((name) => was[name] !== is[name]);
}

/** Bans resources from both nodes. The bans expire at `untilMs` (epoch), in case no agent is left to remove them. */
export function withChangeBans(cib: XmlElement, ids: readonly string[], untilMs: number): XmlElement {
  const clones = sectionItems(cib, "resources").filter(({ name }) => name === "clone");
  const bans = ids.map((member) => {
    const id = `${banPrefix}${member}`;
    const clone = clones.find(({ children }) => children.some((item) => idOf(item) === member));
    const end = element("date_expression", { id: `${id}-end`, operation: "lt", end: cibTime(untilMs) });
    const rule = element("rule", { id: `${id}-rule`, score: "-INFINITY" }, [end]);
    return element("rsc_location", { id, rsc: clone === undefined ? member : idOf(clone) }, [rule]);
  });
  return withItems(cib, "constraints", (items) => [
    ...items,
    ...bans.filter((ban) => !items.some((item) => idOf(item) === idOf(ban))),
  ]);
}

export function withoutChangeBans(cib: XmlElement): XmlElement {
  return withItems(cib, "constraints", (items) => items.filter((item) => !idOf(item).startsWith(banPrefix)));
}
