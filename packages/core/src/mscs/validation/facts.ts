/** The input of `validatePair`, and helpers for reading it. */
import { distributionOf, inSubnet, installCommand, parseCidr, type Requirement } from "../../fleet/index.ts";
import { holdsSharedDisk } from "../resources/types.ts";
import type { MscsNetwork, MscsPolicy } from "../types.ts";
import type { NodeFacts, SystemFacts, WitnessFacts } from "./node-facts.ts";

/** The result of inspecting one machine. If `facts` is null, `why` gives the reason. */
export interface Inspected<T> {
  node: string;
  facts: T | null;
  why: string | null;
  /** How far the machine's clock is ahead of the controller's, in milliseconds. Null if unknown. */
  clockAheadMs: number | null;
  /** The measurement's margin of error: half the round-trip time, in milliseconds. */
  clockSlackMs: number;
}

export interface PairInspection {
  /** In the order of the policy. */
  nodes: readonly Inspected<NodeFacts>[];
  /** Null if the policy has no witness. */
  witness: Inspected<WitnessFacts> | null;
}

/** The input of every test. `known` holds the nodes that responded. */
export interface Inspection extends PairInspection {
  policy: MscsPolicy;
  known: readonly NodeFacts[];
}

export function inspectionOf(policy: MscsPolicy, found: PairInspection): Inspection {
  const known = found.nodes.flatMap(({ facts }) => (facts === null ? [] : [withoutExample(policy, facts)]));
  return { ...found, policy, known };
}

/** A deployment stops Debian's example cluster, so validate the node as if it were already stopped. */
function withoutExample({ cluster, engine }: MscsPolicy, facts: NodeFacts): NodeFacts {
  const { runningPair, isExampleCluster = runningPair === "debian" && cluster !== "debian", ports } = facts;
  if (!isExampleCluster || engine === "adopted") return facts;
  const free = ports.map((port) => (port.heldBy === "corosync" ? { ...port, heldBy: null } : port));
  return { ...facts, runningPair: null, ports: free };
}

/** Collects items from each machine, and adds the machine's name to them. */
export function onNodes<Machine extends { node: string }, Item extends object>(
  machines: readonly Machine[],
  itemsOf: (machine: Machine) => Item | Item[] | undefined,
): (Item & { node: string })[] {
  return machines.flatMap((machine) => {
    const found = itemsOf(machine) ?? [];
    return (Array.isArray(found) ? found : [found]).map((item) => ({ ...item, node: machine.node }));
  });
}

/** The install command for the machine's distribution. */
export function installHint({ os }: SystemFacts, ...needs: Requirement[]): string {
  return installCommand(distributionOf(`ID=${os.split(" ", 1)[0]}`), needs);
}

/** Every resource of the pair with its full name, `group/resource`. */
export function resourcesOf(policy: MscsPolicy) {
  return policy.groups.flatMap((group) =>
    group.resources.map((resource) => ({ full: `${group.name}/${resource.name}`, group, resource })),
  );
}

export const nodesOf = ({ nodes }: MscsPolicy): string[] => nodes.map(({ node }) => node);

export const peerName = ({ nodes: [a, b] }: MscsPolicy, node: string) => (a.node === node ? b.node : a.node);

export function isOnNetwork(address: string, { subnet }: MscsNetwork): boolean {
  const cidr = parseCidr(subnet);
  return cidr !== null && inSubnet(address, cidr);
}

/** A split brain would destroy a shared disk. Without one, a service would merely run twice. */
export function splitBrainResult(policy: MscsPolicy): "fail" | "warning" {
  return resourcesOf(policy).some(({ resource }) => holdsSharedDisk(resource)) ? "fail" : "warning";
}
