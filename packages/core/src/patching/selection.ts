/** Which machines a request means, and whether they are still the ones that the admin reviewed. */
import { findName, isSameJson, type Message } from "../fleet/index.ts";
import { say } from "./messages.ts";
import { nodePrefix, type PatchRequest, type ReviewedMachine } from "./request.ts";

/** A pair includes its witness. A name of both a cluster and a node means the cluster, except in maintenance and in a plan's request. */
export function selectMachines<T extends Pick<ReviewedMachine, "name" | "clusters">>(
  all: readonly T[],
  { targets, reviewed, update }: Pick<PatchRequest, "targets" | "reviewed" | "update">,
): T[] | { unknown: string } {
  if (targets.length === 0 && !reviewed) return all.filter(({ clusters }) => clusters.length > 0);
  const clusterNames = [...new Set(all.flatMap(({ clusters }) => clusters))];
  const nodeNames = all.map(({ name }) => name);
  const listed = new Set(reviewed?.map(({ name }) => name));
  const selected = new Set<T>();
  for (const target of targets) {
    const name = target.startsWith(nodePrefix) ? target.slice(nodePrefix.length) : target;
    const node = findName(listed.has(name) ? nodeNames.filter((each) => each === name) : nodeNames, name);
    const isNode = name !== target || listed.has(name) || (update === "manual" && node !== null);
    const cluster = isNode ? null : findName(clusterNames, name);
    if (cluster === null && node === null) return { unknown: name };
    for (const machine of all)
      if (cluster === null ? machine.name === node : machine.clusters.includes(cluster))
        selected.add(machine);
  }
  return [...selected];
}

/** The change to the machine since the admin reviewed it, or null if there is none. */
export function changeSince(
  reviewed: Omit<ReviewedMachine, "name">,
  machine: ReviewedMachine,
): Message | null {
  if (machine.machineId !== reviewed.machineId) return say("replaced", machine.name);
  const isSame = machine.role === reviewed.role && isSameJson(machine.clusters, reviewed.clusters);
  return isSame ? null : say("reassigned", machine.name);
}
