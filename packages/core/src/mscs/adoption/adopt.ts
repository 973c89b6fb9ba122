/**
 * Turns a pair that was set up outside Bulkhead into a policy, and reports what writing it would do. Bulkhead never
 * manages the membership, quorum device, fencing or cluster options of such a pair (`engine: adopted`).
 */

import { getOwn, nameProblem, suggestName } from "../../fleet/index.ts";
import { alertId } from "../pacemaker/alerts.ts";
import { type CibModel, primitivesOf } from "../pacemaker/cib-model.ts";
import { decompile, type Origin } from "../pacemaker/decompile-cib.ts";
import { effectiveMeta } from "../pacemaker/decompile-kept.ts";
import { tokenMsMin } from "../timing-fields.ts";
import type { MscsGroup, MscsPolicy } from "../types.ts";
import { constraintItems } from "./constraint-items.ts";
import type { ExistingCib, PairFacts, WrittenCib } from "./existing.ts";
import { fencingOf, isFencingEnabled } from "./fencing.ts";
import { withGroups, wrapped } from "./grouping.ts";
import { withNodeNames } from "./names.ts";
import type { AdoptionFindings, AdoptionItem } from "./report.ts";
import { resourceItems } from "./resource-items.ts";

/** Far more than Pacemaker can fail over in time. */
const resourcesMax = 500;

/** `write` returns the CIB as it would be after the policy is written. */
export function adoptionReport(
  pair: PairFacts,
  existing: ExistingCib,
  write: (policy: MscsPolicy) => WrittenCib,
): AdoptionFindings {
  const { model, resources } = existing;
  const name =
    nameProblem("cluster", pair.cluster) === null
      ? pair.cluster
      : (suggestName("cluster", pair.cluster) ?? "pair");
  const counts = { resources: resources.length, adopted: 0, fenceDevices: model.fencing.length };
  const refused = { pair: name, asIs: [], changes: [], kept: [], counts, policy: null };
  const obstacles = obstaclesOf(pair, existing);
  if (obstacles.length > 0) return { ...refused, obstacles };
  const origin = {
    nodes: pair.nodes.map((node) => node.name),
    engine: "adopted",
    keepSettings: true,
  } as const;
  const { supported, left } = supportedPart(existing, origin);
  const found = withGroups(supported.model, supported.loose, { ...origin, ids: existing.ids });
  const groups = decompile(found, origin).groups.map((group) =>
    withoutAccidentalFailback(group, found, existing),
  );
  const unmanaged = [...left].map(([object, why]) => ({ object, text: `Left unchanged: ${why}.` }));
  if (groups.length === 0)
    return {
      ...refused,
      kept: unmanaged,
      obstacles: ["The cluster has no resources that Bulkhead supports, so there is nothing to manage."],
    };
  const policy = policyOf({ ...pair, cluster: name }, existing, inOriginalOrder(groups, existing));
  const written = write(policy);
  const items = [
    resourceItems(existing, { policy, found, written: written.model }),
    constraintItems(existing, written, found),
  ];
  return {
    pair: name,
    asIs: [...items.flatMap(({ asIs }) => asIs), ...fencingItems(pair, existing)],
    changes: [pairItem(policy, written), ...items.flatMap(({ changes }) => changes)],
    kept: [...unmanaged, ...items.flatMap(({ kept }) => kept)],
    obstacles: [],
    counts: { ...counts, adopted: groups.flatMap((group) => group.resources).length },
    policy: withNodeNames(policy, pair.enrolledAs ?? {}),
  };
}

function obstaclesOf({ nodes, enrolledAs = {} }: PairFacts, { model, resources }: ExistingCib): string[] {
  const invalid = nodes
    .map(({ name }) => getOwn(enrolledAs, name) ?? name)
    .filter((name) => nameProblem("node", name) !== null);
  const size = nodes.length === 1 ? "1 node" : `${nodes.length} nodes`;
  return [
    ...(nodes.length === 2 ? [] : [`The cluster has ${size}, and Bulkhead manages only pairs.`]),
    ...invalid.map(
      (name) => `The node name ${name} is not valid in a fleet file. Enroll that node under another name.`,
    ),
    ...(resources.length > resourcesMax
      ? [`The cluster has ${resources.length} resources; the limit is ${resourcesMax}.`]
      : []),
    ...(model.alerts.some(({ id }) => id === alertId)
      ? ["Bulkhead set up this pair. To get its fleet file, run bulkhead export."]
      : []),
  ];
}

/** A top-level resource with any unsupported part is left as a whole. */
function supportedPart({ model, loose, unread, resources }: ExistingCib, origin: Origin) {
  const { groups, clones = [] } = model;
  const nothing = { ...model, groups: [], clones: [], locations: [], orders: [], colocations: [] };
  const parts: { item: { id: string }; part: CibModel }[] = [
    ...groups.map((item) => ({ item, part: { ...nothing, groups: [item] } })),
    ...clones.map((item) => ({ item, part: { ...nothing, clones: [{ ...item, group: "any" }] } })),
    ...loose.map((item) => ({ item, part: { ...nothing, groups: [wrapped("any", [item])] } })),
  ];
  const left = new Map(
    unread.filter(({ object }) => !object.startsWith("rsc_")).map(({ object, why }) => [object, why]),
  );
  // The model has groups already renamed and split, so this is the name that the admin knows.
  const originalOf = ({ item, part }: (typeof parts)[number]) =>
    [...left.keys()].find((object) => object.endsWith(` ${item.id}`)) ??
    resources.find(({ id }) => id === primitivesOf(part)[0]?.id)?.top ??
    `group ${item.id}`;
  for (const entry of parts) {
    const why = left.get(originalOf(entry)) ?? whyUnsupported(entry.part, origin);
    if (why !== null) left.set(originalOf(entry), why);
  }
  const usable = new Set(parts.filter((entry) => !left.has(originalOf(entry))).map(({ item }) => item));
  const only = <Item extends { id: string }>(items: readonly Item[]) =>
    items.filter((item) => usable.has(item));
  return {
    supported: { model: { ...model, groups: only(groups), clones: only(clones) }, loose: only(loose) },
    left,
  };
}

function whyUnsupported(part: CibModel, origin: Origin): string | null {
  const ids = [...primitivesOf(part), ...(part.clones ?? [])].map(({ id }) => id);
  if (ids.length === 0) return "it is empty";
  const invalid = ids.find((id) => nameProblem("pacemakerId", id) !== null);
  if (invalid !== undefined)
    return `the ID ${invalid} is not valid in a fleet file, and a new ID would restart it`;
  return decompile(part, origin).failed[0]?.why ?? null;
}

/**
 * A group that fails back refuses to be moved. Where nobody chose a stickiness and no other score depends on it,
 * the group gets Bulkhead's default instead.
 */
function withoutAccidentalFailback(group: MscsGroup, model: CibModel, { unread }: ExistingCib): MscsGroup {
  const own = model.groups.find(({ id }) => id === group.name);
  // pcs gives new clusters a stickiness of 1.
  const isChosen = own?.members.some(
    (member) => (effectiveMeta(member, own.meta, model)["resource-stickiness"] ?? "1") !== "1",
  );
  const hasOtherScores =
    unread.some(({ object }) => /^rsc_(co)?location /.test(object)) ||
    model.colocations.some(({ score }) => typeof score === "number");
  if (isChosen || hasOtherScores || group.failback.windowHours !== null) return group;
  return { ...group, failback: { allow: false, windowHours: null } };
}

/** The scheduler breaks ties by the order of the resources. */
function inOriginalOrder(groups: readonly MscsGroup[], { resources }: ExistingCib): MscsGroup[] {
  const placeOf = (group: MscsGroup) =>
    resources.findIndex(({ id }) => group.resources.some(({ name }) => name === id));
  return groups.toSorted((a, b) => placeOf(a) - placeOf(b));
}

function policyOf(pair: PairFacts, { model, hasWatchdog }: ExistingCib, groups: MscsGroup[]): MscsPolicy {
  // Corosync's own node IDs can be any number, and Bulkhead never writes them.
  const nodeOf = (index: number) => {
    const { name = "", addresses: [address = "", secondAddress = null] = [] } = pair.nodes[index] ?? {};
    return { node: name, nodeId: index + 1, address, secondAddress };
  };
  return {
    cluster: pair.cluster,
    engine: "adopted",
    keepSettings: true,
    nodes: [nodeOf(0), nodeOf(1)],
    networks: pair.networks,
    // The witness's address is known, but its node name in the fleet is not.
    witness: null,
    fencing: fencingOf(
      model,
      pair.nodes.map(({ name }) => name),
      hasWatchdog,
    ),
    tokenMs: Math.min(Math.max(tokenMsMin, pair.tokenMs), 30_000),
    groups,
  };
}

function pairItem({ cluster, groups: [group] }: MscsPolicy, { newSchema }: WrittenCib): AdoptionItem {
  const schema = newSchema === null ? "" : ` The CIB's schema is raised to ${newSchema}.`;
  const limit = `${group?.failover.threshold} times in ${group?.failover.periodHours} h`;
  return {
    object: `pair ${cluster}`,
    text: `A group that fails over more than ${limit} stays offline. Pacemaker has no such limit.${schema}`,
  };
}

/** Fence devices and the quorum device, which Bulkhead monitors but does not manage. */
function fencingItems({ witness }: PairFacts, { model, fenceLevels }: ExistingCib): AdoptionItem[] {
  const text = isFencingEnabled(model)
    ? "Fencing is left unchanged. Bulkhead only monitors it."
    : "Left unchanged. Fencing is disabled in the cluster's options, so the pair is not protected.";
  const quorum = "Left unchanged. To monitor that host too, enroll it and set it as the pair's witness.";
  return [
    ...[...model.fencing.map(({ id }) => `primitive ${id}`), ...fenceLevels].map((object) => ({
      object,
      text,
    })),
    ...(witness === null ? [] : [{ object: `quorum device ${witness}`, text: quorum }]),
  ];
}
