/**
 * Converts a CIB model back to policy groups; the inverse of `compileCib`. Compiling the result produces the
 * same CIB. Settings that a CIB does not store get their defaults: a group's failover threshold, its
 * persistent state, and short delays. Dependency trees that compile to the same sequence come back as that
 * sequence.
 */

import { hasWitnessTerm } from "../fencing/needs.ts";
import type { GroupPriority, MscsGroup, MscsPolicy, MscsResource } from "../types.ts";
import {
  type CibClone,
  type CibGroup,
  type CibModel,
  type CibPrimitive,
  resourceNameOf,
} from "./cib-model.ts";
import { arbiterMeta } from "./compile-arbiter.ts";
import { leadPart } from "./compile-clone.ts";
import { possibleOwnersOf } from "./compile-group.ts";
import { settingsOf } from "./decompile-agent.ts";
import { cloneFieldsOf, cloneRuns, gatewaysOf } from "./decompile-clone.ts";
import { classesOf, hourWindow, preferencesOf } from "./decompile-group.ts";
import { effectiveMeta, keptPriority, returnsToPreferred, withoutWithheld } from "./decompile-kept.ts";
import {
  addsWhatIsInEffect,
  type LinkSource,
  linkSource,
  withCloneDependencies,
  withGroupLinks,
  withPossibleOwners,
} from "./decompile-links.ts";
import { commonOf } from "./decompile-resource.ts";
import { agentName } from "./guarded-agents.ts";

export interface Decompiled {
  groups: MscsGroup[];
  /** Unsupported objects. Their groups are omitted from `groups`. */
  failed: { object: string; why: string }[];
}

export interface Origin extends Pick<MscsPolicy, "engine" | "keepSettings"> {
  /** Names of the pair's nodes. */
  nodes: readonly string[];
}

/** The parts of a group. Without members, it has no Pacemaker group. */
interface GroupElements {
  name: string;
  clones: CibClone[];
  group: CibGroup | undefined;
}

/** The CIB does not store the failover limit, so the default is used. */
const defaultFailover = { threshold: 10, periodHours: 6 };

export function decompile(model: CibModel, origin: Origin): Decompiled {
  const source = linkSource(model, origin);
  const failed: Decompiled["failed"] = [];
  const groups = groupElements(model).flatMap((elements) => {
    const read = readResources(model, elements, origin);
    failed.push(...read.failed);
    if (read.failed.length > 0) return [];
    const group = withPossibleOwners(withCloneDependencies(read.group, source), source);
    return [{ ...group, ...placementOf(group, elements.group, { ...origin, model }) }];
  });
  return { groups: withGroupLinks(withAntiAffinity(groups, source), source), failed };
}

/** A CIB lists clones and groups separately. The result keeps the order of both lists. */
function groupElements({ groups, clones = [] }: CibModel): GroupElements[] {
  const names = groups.map(({ id }) => id);
  let at = 0;
  for (const name of new Set(clones.flatMap(({ group }) => group ?? []))) {
    if (!names.includes(name)) names.splice(at, 0, name);
    at = Math.max(at, names.indexOf(name) + 1);
  }
  return names.map((name) => ({
    name,
    clones: clones.filter(({ group }) => group === name),
    group: groups.find(({ id }) => id === name),
  }));
}

function readResources(
  model: CibModel,
  elements: GroupElements,
  { engine, keepSettings: isKept = false }: Origin,
): { group: MscsGroup; failed: Decompiled["failed"] } {
  const { clones, group } = elements;
  const read = emptyGroup(model, elements, isKept);
  const failed: Decompiled["failed"] = [];
  const nameOf = ({ id }: CibPrimitive) => (engine === "adopted" ? id : resourceNameOf(read.name, id));
  const add = (primitive: CibPrimitive, parent: CibClone | CibGroup) => {
    const name = nameOf(primitive);
    const runs = "primitive" in parent ? cloneRuns(parent) : "one";
    const open = isKept ? withoutWithheld(primitive) : primitive;
    const settings = settingsOf(open, name, { group: read, engine, runs, isKept });
    if (settings === null) {
      const why = `there is no resource type for ${agentName(primitive.agent)}${runs === "replicated" ? " with a primary" : ""}`;
      failed.push({ object: `primitive ${primitive.id}`, why });
      return;
    }
    const { type } = settings;
    const keptMeta = isKept ? effectiveMeta(primitive, parent.meta, model) : null;
    const common = commonOf(primitive, { name, type, engine, keptMeta });
    const placed =
      "primitive" in parent
        ? cloneFieldsOf(parent, type)
        : { dependsOn: dependenciesOf(model, parent, primitive).map(nameOf) };
    const resource: MscsResource = { ...common, ...placed, ...settings };
    if (resource.type === "replicatedPostgresql" && hasArbiter(primitive)) resource.waitForFencing = false;
    read.resources.push(resource);
  };
  for (const clone of clones) add(clone.primitive, clone);
  if (group) for (const member of group.members) add(member, group);
  const primitives = [...clones.map(({ primitive }) => primitive), ...(group?.members ?? [])];
  if (primitives.some(hasArbiter) && !hasWitnessTerm(read)) read.waitForFencing = false;
  return { group: read, failed };
}

function hasArbiter({ operations }: CibPrimitive): boolean {
  return operations.some(({ meta }) => meta?.[arbiterMeta] === "witness");
}

function emptyGroup(model: CibModel, { name, clones, group }: GroupElements, isKept: boolean): MscsGroup {
  const { meta = {}, startsOffline = false } = group ?? clones[0] ?? {};
  return {
    name,
    preferredOwners: [],
    failback: { allow: false, windowHours: null },
    failover: { ...defaultFailover },
    priority: isKept ? keptPriority(meta) : startsOffline ? "noAutoStart" : priorityOf(meta),
    antiAffinity: [],
    persistentState: true,
    ...gatewaysOf(model, name),
    resources: [],
  };
}

/** The preferred owners and failback. `members` is the Pacemaker group. */
function placementOf(
  group: MscsGroup,
  members: CibGroup | undefined,
  { model, nodes, engine, keepSettings }: Origin & { model: CibModel },
): Partial<MscsGroup> {
  const lead = leadPart(group, engine);
  if (lead?.isPromotable) return primaryPlacement(model, group.name, lead.id);
  if (members === undefined) return {};
  const preferredOwners = preferencesOf(model, members).map(({ node }) => node);
  const windowHours = hourWindow(members.failbackHours);
  if (!keepSettings) {
    const stickiness = members.meta["resource-stickiness"] ?? model.resourceDefaults["resource-stickiness"];
    return { preferredOwners, failback: { allow: windowHours !== null || stickiness === "0", windowHours } };
  }
  const possible = possibleOwnersOf(group, nodes);
  if (!preferredOwners.every((node) => possible.includes(node))) return {};
  const allow = windowHours !== null || returnsToPreferred(members, model);
  return { preferredOwners, failback: { allow, windowHours } };
}

/** Reads only what Bulkhead wrote, because the effect of another score depends on the agent's promotion scores. */
function primaryPlacement(
  { locations, rules = [] }: CibModel,
  group: string,
  lead: string,
): Partial<MscsGroup> {
  const preferred = locations.filter(({ id, node }) => id === `${group}-prefers-${node}`);
  const failback = rules.filter(({ id }) => id.startsWith(`${lead}.failback.`));
  const hours = failback.flatMap(({ conditions }) =>
    conditions.flatMap((item) => ("hours" in item ? item.hours : [])),
  );
  return {
    preferredOwners: preferred.map(({ node }) => node),
    failback: { allow: failback.length > 0, windowHours: hourWindow(hours) },
  };
}

function withAntiAffinity(groups: readonly MscsGroup[], source: LinkSource): MscsGroup[] {
  const avoiding = source.model.colocations.filter(({ score }) => typeof score === "number" && score < 0);
  const named = new Set(avoiding.flatMap((item) => [item.resource, item.with].flatMap(source.primitives)));
  const candidates = groups.filter((group) =>
    source.primitives(leadPart(group, source.engine)?.id ?? "").some((id) => named.has(id)),
  );
  const isApart = (...names: string[]) => {
    const two = candidates.filter(({ name }) => names.includes(name));
    const apart = two.map((group) => ({ ...group, antiAffinity: ["apart"] }));
    return addsWhatIsInEffect(two, apart, source);
  };
  const classes = classesOf(
    candidates.map(({ name }) => name),
    isApart,
  );
  return groups.map((group) => ({ ...group, antiAffinity: classes.get(group.name) ?? [] }));
}

function priorityOf(meta: Record<string, string>): GroupPriority {
  const value = Number(meta["priority"] ?? 2000);
  if (value >= 3000) return "high";
  return value > 0 && value <= 1000 ? "low" : "medium";
}

/**
 * In an ordered group, each member depends on the previous one. Otherwise the ordering constraints define the
 * dependencies, among which only those on earlier members are sure to form no cycle.
 */
function dependenciesOf(model: CibModel, group: CibGroup, member: CibPrimitive): CibPrimitive[] {
  const earlier = group.members.slice(0, group.members.indexOf(member));
  if (group.meta["ordered"] !== "false") return earlier.slice(-1);
  const firsts = model.orders
    .filter(({ next, isOptional, isOneWay }) => next === member.id && !isOptional && !isOneWay)
    .flatMap(({ first }) => earlier.find(({ id }) => id === first) ?? []);
  return [...new Set(firsts)];
}
