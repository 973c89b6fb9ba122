/** Until a lost node is fenced, crm_mon still lists its resources, even those that the other node has taken over with the witness's term. */
import { gateId } from "../pacemaker/compile-gates.ts";
import type { CrmMonData, CrmMonResource } from "../pacemaker/crm-mon-data.ts";

export function withoutReplacedCopies(data: CrmMonData): CrmMonData {
  const lost = data.nodes.find(({ unclean }) => unclean);
  const survivor = data.nodes.find(({ unclean, online }) => online && !unclean);
  if (lost === undefined || survivor === undefined) return data;
  const hasTerm = ({ id }: CrmMonResource): boolean => Boolean(survivor.attributes[`bulkhead-witness-${id}`]);
  const groups = data.groups.filter(({ resources }) => resources.some(hasTerm));
  const ids = groups.flatMap(({ resources }) => resources.flatMap(({ id }) => [id, gateId(id)]));
  const without = (resource: CrmMonResource): CrmMonResource =>
    ids.includes(resource.id) ? withoutNode(resource, lost.name) : resource;
  return {
    ...data,
    groups: data.groups.map((group) => ({ ...group, resources: group.resources.map(without) })),
    ...(data.gates && { gates: data.gates.map(without) }),
  };
}

function withoutNode(resource: CrmMonResource, lost: string): CrmMonResource {
  const { clone } = resource;
  const nodes = resource.nodes.filter((node) => node !== lost);
  const instances = clone?.instances.filter((instance) => !instance.nodes.includes(lost)) ?? [];
  const active = resource.active && nodes.length > 0;
  return { ...resource, nodes, active, ...(clone && { clone: { ...clone, instances } }) };
}
