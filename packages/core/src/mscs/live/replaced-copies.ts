/**
 * After a takeover with the witness's term, crm_mon still lists the group on the replaced node: until that is fenced, or for a moment
 * after it has returned. The group serves no clients there.
 */
import { promotionScoreAttribute } from "../pacemaker/cib-model.ts";
import { gateId } from "../pacemaker/compile-gates.ts";
import type { CrmMonData, CrmMonNode, CrmMonResource } from "../pacemaker/crm-mon-data.ts";
import { isPrimary } from "./instance-view.ts";

export function withoutReplacedCopies(data: CrmMonData): CrmMonData {
  const replaced = new Map(
    data.groups.flatMap(({ resources }) => {
      const node = replacedNode(data, resources);
      return node ? resources.flatMap(({ id }) => [id, gateId(id)].map((key) => [key, node] as const)) : [];
    }),
  );
  if (replaced.size === 0) return data;
  const without = (resource: CrmMonResource): CrmMonResource => {
    const node = replaced.get(resource.id);
    return node ? withoutNode(resource, node) : resource;
  };
  return {
    ...data,
    groups: data.groups.map((group) => ({ ...group, resources: group.resources.map(without) })),
    ...(data.gates && { gates: data.gates.map(without) }),
  };
}

function replacedNode({ nodes }: CrmMonData, resources: readonly CrmMonResource[]): CrmMonNode | undefined {
  const survivors = nodes.filter(({ unclean, online }) => online && !unclean);
  const database = resources.find(({ id }) =>
    survivors.some(({ attributes }) => attributes[`bulkhead-witness-${id}`]),
  );
  if (database === undefined) return undefined;
  const isOnBoth = resources.some(
    (resource) => (resource.clone?.instances.filter(isPrimary) ?? resource.nodes).length > 1,
  );
  // The winner of the term has the higher score, so Pacemaker demotes the other node.
  const score = ({ attributes }: CrmMonNode): number =>
    Number(attributes[promotionScoreAttribute(database.id)] ?? 0);
  const isOutscored = (node: CrmMonNode): boolean => survivors.some((other) => score(other) > score(node));
  return nodes.find(({ unclean }) => unclean) ?? (isOnBoth ? nodes.find(isOutscored) : undefined);
}

function withoutNode(resource: CrmMonResource, { name, unclean }: CrmMonNode): CrmMonResource {
  const { clone } = resource;
  const nodes = resource.nodes.filter((node) => node !== name);
  const active = resource.active && nodes.length > 0;
  if (clone === undefined) return { ...resource, nodes, active };
  const others = clone.instances.filter((instance) => !instance.nodes.includes(name));
  const stopping = { ...resource, role: "Stopping", pending: null, nodes: [name] };
  return {
    ...resource,
    nodes,
    active,
    clone: { ...clone, instances: unclean ? others : [...others, stopping] },
  };
}
