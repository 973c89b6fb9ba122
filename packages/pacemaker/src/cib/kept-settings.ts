/**
 * The elements to write for a pair with `keepSettings`. A resource that an admin wrote is changed only where the
 * fleet file differs from it, so whatever the file has no field for stays: secrets, rules, other operations and
 * options. Drift is then exactly what another write would change.
 */
import {
  type CibClone,
  type CibConstraint,
  type CibGroup,
  type CibModel,
  type CibPrimitive,
  keptCloneMeta,
  keptConstraints,
  keptGroupMeta,
  keptParameters,
  keptRestartMeta,
  primitiveLookup,
  primitivesOf,
  resourcesIn,
} from "@bulkhead/core/mscs";
import { childrenNamed, element, type XmlElement } from "../xml.ts";
import { hasRule, withValues } from "./attribute-sets.ts";
import { groupNameOf } from "./group-parts.ts";
import { withOperations } from "./kept-operations.ts";
import { readCib } from "./read.ts";
import { isFailbackWindow } from "./read-resources.ts";
import { withLayoutOf } from "./restructure.ts";
import { keepRuntimeState } from "./runtime-state.ts";
import { descendants, idOf, recordedObjects, sectionItems, withSection } from "./sections.ts";
import { primitivesIn } from "./unsupported-resources.ts";
import { type CibSections, cibSections, createdProperty, nvpairs, objectsProperty } from "./write.ts";

/** The live CIB, in the layout of the model, and the elements that the model owns in it. */
interface CibTarget {
  cib: XmlElement;
  sections: CibSections;
}

export function targetOf(live: XmlElement, model: CibModel): CibTarget {
  const compiled = cibSections(model);
  if (!model.keepsSettings) return { cib: live, sections: compiled };
  const cib = withLayoutOf(live, model);
  const source = sourceOf(cib);
  const { standIns, redundant, omitted } = keptConstraints(model, source);
  const constraints = [
    ...sectionItems(cib, "constraints").filter((item) => standIns.includes(idOf(item))),
    ...compiled.constraints.filter((item) => !omitted.includes(idOf(item))),
  ];
  const locations = [
    ...source.live.locations.filter(({ id }) => standIns.includes(id)),
    ...model.locations.filter(({ id }) => !omitted.includes(id)),
  ];
  const context = { ...source, live: { ...source.live, locations }, model };
  const resources = compiled.resources.map((item) => keptResource(item, context));
  const created = primitivesOf(model).filter(({ id }) => !source.isKept(id));
  const records = {
    [objectsProperty]: [...resources, ...constraints].map(idOf).sort().join(" "),
    [createdProperty]: created.map(({ id }) => id).join(" "),
  };
  return {
    cib: withSection(cib, "constraints", (items) => items.filter((item) => !redundant.includes(idOf(item)))),
    sections: {
      ...compiled,
      propertySet: withRecords(compiled.propertySet, records),
      resources,
      constraints,
    },
  };
}

/**
 * The scheduler balances resources in the order of the CIB, so a new order could move some. Only a group's clones
 * must come before its other parts.
 */
export function inLiveOrder(resources: readonly XmlElement[], live: XmlElement): XmlElement[] {
  const places = new Map(sectionItems(live, "resources").map((item, index) => [idOf(item), index]));
  const groups = resources.map(groupNameOf);
  const placed = resources.map((item, index) => {
    const parts = resources.filter((_, at) => at >= index && groups[at] === groups[index]);
    return { item, place: Math.min(...parts.map((part) => places.get(idOf(part)) ?? places.size)) };
  });
  return placed.sort((a, b) => a.place - b.place).map(({ item }) => item);
}

function withRecords(set: XmlElement, records: Record<string, string>): XmlElement {
  const others = set.children.filter(({ attributes }) => !Object.hasOwn(records, attributes["name"] ?? ""));
  return { ...set, children: [...others, ...nvpairs(idOf(set), records)] };
}

type Source = ReturnType<typeof sourceOf>;

function sourceOf(cib: XmlElement) {
  const { model: live } = readCib(cib);
  const resources = sectionItems(cib, "resources");
  // Reversed, so that the first of two elements with one ID wins.
  const elements = new Map(
    [...resources.flatMap(primitivesIn), ...resources].reverse().map((item) => [idOf(item), item]),
  );
  const owned = recordedObjects(cib);
  const created = recordedObjects(cib, createdProperty);
  const managed = new Set(
    resources
      .filter((item) => owned.has(idOf(item)))
      .flatMap(primitivesIn)
      .map(idOf),
  );
  const primitives = primitiveLookup(live);
  const ruledDefaults = sectionItems(cib, "rsc_defaults").filter(hasRule);
  return {
    live,
    elements,
    isKept: (id: string) => elements.has(id) && !created.has(id),
    mayOwn: (constraint: CibConstraint) =>
      owned.has(constraint.id) ||
      resourcesIn(constraint)
        .flatMap(primitives)
        .some((id) => !managed.has(id)),
    hasStickinessRule: (group: XmlElement) =>
      [...ruledDefaults, ...descendants(group).filter(hasRule)]
        .flatMap(({ children }) => children)
        .some(({ attributes }) => attributes["name"] === "resource-stickiness"),
  };
}

interface Context extends Source {
  model: CibModel;
}

function keptResource(compiled: XmlElement, context: Context): XmlElement {
  const id = idOf(compiled);
  const old = context.elements.get(id);
  if (!primitivesIn(compiled).some((item) => context.isKept(idOf(item))))
    return old ? keepRuntimeState(old, compiled) : compiled;
  const clone = context.model.clones?.find((item) => item.id === id);
  const group = context.model.groups.find((item) => item.id === id);
  if (clone) return keptClone(old ?? compiled, clone, context);
  return group ? keptGroup(old ?? compiled, { compiled, group }, context) : compiled;
}

const setsOf = ({ children }: XmlElement) => children.filter(({ name }) => name !== "primitive");

function keptClone(old: XmlElement, wanted: CibClone, context: Context): XmlElement {
  const found = context.live.clones?.find(({ id }) => id === wanted.id) ?? wanted;
  // Only `<master>` is promotable without saying so.
  const own = old.name === "master" ? { ...found.meta, promotable: "" } : found.meta;
  const primitive = keptPrimitive(wanted.primitive, wanted.meta, context);
  const clone = element("clone", old.attributes, [...setsOf(old), primitive]);
  return withValues(clone, "meta_attributes", keptCloneMeta({ ...found, meta: own }, wanted));
}

function keptGroup(
  old: XmlElement,
  { compiled, group }: { compiled: XmlElement; group: CibGroup },
  context: Context,
): XmlElement {
  const found = context.live.groups.find(({ id }) => id === group.id) ?? group;
  const members = group.members.map((member, index) => {
    if (context.isKept(member.id)) return keptPrimitive(member, found.meta, context);
    const item = childrenNamed(compiled, "primitive")[index] ?? compiled;
    return keepRuntimeState(context.elements.get(member.id) ?? item, item);
  });
  const places = childrenNamed(old, "primitive").map(idOf);
  const keepsOrder =
    group.meta["ordered"] === "false" && members.every((item) => places.includes(idOf(item)));
  if (keepsOrder) members.sort((a, b) => places.indexOf(idOf(a)) - places.indexOf(idOf(b)));
  const window = compiled.children.filter((set) => isFailbackWindow(set, compiled));
  const sets = setsOf(old).filter((set) => !isFailbackWindow(set, old));
  const meta = keptGroupMeta(found, group, {
    live: context.live,
    hasStickinessRule: context.hasStickinessRule(old),
  });
  const changed = withValues({ ...old, children: sets }, "meta_attributes", meta);
  return { ...changed, children: [...changed.children, ...window, ...members] };
}

/** `parent` holds the meta attributes of its group or clone. */
function keptPrimitive(
  wanted: CibPrimitive,
  parent: Record<string, string>,
  { live, elements }: Context,
): XmlElement {
  const old = elements.get(wanted.id) ?? element("primitive", {});
  const found = primitivesOf(live).find(({ id }) => id === wanted.id) ?? wanted;
  const { class: agentClass, provider, type } = wanted.agent;
  // A unit's name may lack its suffix, and a changed spelling would restart it.
  const isSameType = found.agent.type === `${type}.service`;
  const attributes = {
    ...old.attributes,
    class: agentClass,
    ...(provider && { provider }),
    ...(!isSameType && { type }),
  };
  const withParameters = withValues(
    { ...old, attributes },
    "instance_attributes",
    keptParameters(found, wanted),
  );
  const inherited = { ...live.resourceDefaults, ...parent };
  const withMeta = withValues(withParameters, "meta_attributes", keptRestartMeta(found, wanted, inherited));
  return withOperations(withMeta, { found, wanted });
}
