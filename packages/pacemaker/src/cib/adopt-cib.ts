/**
 * Evaluates a CIB for adoption, from a running cluster or from a file. The report describes the result of the same
 * merge that the agent later writes.
 */
import { nameProblem } from "@bulkhead/core/fleet";
import {
  type AdoptionFindings,
  adoptionReport,
  compileCib,
  type ExistingResource,
  newGroupName,
  type PairFacts,
} from "@bulkhead/core/mscs";
import { child, childrenNamed, type XmlElement } from "../xml.ts";
import { hasRule } from "./attribute-sets.ts";
import { mergeCib } from "./merge.ts";
import { readCib } from "./read.ts";
import { isFailbackWindow, operationElements, operationOptions } from "./read-resources.ts";
import { clonedGroups, withGroupRenamed, withSplitGroup } from "./restructure.ts";
import { descendants, idOf, recordedObjects, sectionItems } from "./sections.ts";
import { isFenceDevice, primitivesIn, whyUnsupported } from "./unsupported-resources.ts";
import { reliesOnWatchdog } from "./watchdog.ts";

const titleOf = (item: XmlElement): string => `${item.name} ${idOf(item)}`;

const schemaOf = ({ attributes }: XmlElement): string => attributes["validate-with"] ?? "";

export function adoptCib(live: XmlElement, pair: PairFacts): AdoptionFindings {
  const ids = descendants(child(live, "configuration") ?? live).map(idOf);
  const cib = withUsableGroupIds(live, ids);
  const prepared = clonedGroups(cib).reduce(withSplitGroup, cib);
  const constraints = (from: XmlElement) => sectionItems(from, "constraints").map(titleOf);
  const existing = {
    ...readCib(prepared),
    ids: [...ids, ...sectionItems(prepared, "resources").map(idOf)],
    resources: sectionItems(live, "resources").flatMap(existingResources),
    constraints: constraints(live),
    fenceLevels: sectionItems(live, "fencing-topology").map(titleOf),
    hasWatchdog: reliesOnWatchdog(live),
  };
  return adoptionReport(pair, existing, (policy) => {
    const written = mergeCib(live, compileCib(policy));
    return {
      model: readCib(written).model,
      constraints: constraints(written),
      owned: [...recordedObjects(written)],
      newSchema: schemaOf(written) === schemaOf(live) ? null : schemaOf(written),
    };
  });
}

/** Commands would take `web.ip` in a group `web` for a resource `ip`. */
function withUsableGroupIds(live: XmlElement, ids: readonly string[]): XmlElement {
  const taken = new Set(ids.map((id) => id.toLowerCase()));
  const isUnusable = (group: XmlElement) =>
    nameProblem("object", idOf(group)) !== null ||
    primitivesIn(group).some((item) => idOf(item).startsWith(`${idOf(group)}.`));
  return sectionItems(live, "resources")
    .flatMap((item) => [item, ...item.children])
    .filter((item) => item.name === "group" && isUnusable(item) && whyUnsupported(item) === null)
    .reduce((cib, group) => withGroupRenamed(cib, idOf(group), newGroupName([idOf(group)], taken)), live);
}

function existingResources(top: XmlElement): ExistingResource[] {
  const group = top.name === "group" ? top : child(top, "group");
  return primitivesIn(top)
    .filter((item) => !isFenceDevice(item))
    .map((item) => ({
      id: idOf(item),
      top: titleOf(top),
      group: group === undefined ? null : idOf(group),
      extras: [...new Set([item, group ?? item, top].flatMap(extrasOf))],
    }));
}

const modeledOptions = ["id", "name", "interval", "timeout", "role", "OCF_CHECK_LEVEL"];

/** The settings of an element that the CIB model does not show. */
function extrasOf(item: XmlElement): string[] {
  const operations = operationElements(item).flatMap((op) => {
    const { name = "", ...options } = operationOptions(op);
    if (!["start", "stop", "monitor"].includes(name)) return [`the operation ${name}`];
    const others = Object.keys(options).filter((option) => !modeledOptions.includes(option));
    return others.map((option) => `${option} of ${name}`);
  });
  const rules = item.children.filter((set) => hasRule(set) && !isFailbackWindow(set, item));
  const hasInherited =
    item.name !== "primitive" &&
    childrenNamed(item, "instance_attributes").some((set) => set.children.length > 0);
  return [
    ...operations,
    ...rules.map((set) => `the rule in ${idOf(set)}`),
    ...(hasInherited ? [`the parameters of ${idOf(item)}`] : []),
    ...(child(item, "utilization") ? ["its utilization"] : []),
  ];
}
