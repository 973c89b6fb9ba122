/** Lists everything in the fleet that has a name. */

import { endpointText } from "../fleet/index.ts";
import type { MscsGroup } from "../mscs/types.ts";
import { type PortRange, portText, rangesOf, rulesOf, ruleTitle, singlePortsOf } from "../wlbs/rule-ports.ts";
import type { PortRule } from "../wlbs/types.ts";

/** `host` is a node in a cluster, `pairNode` one in a pair, and `node` a witness or an unassigned node. */
export type ObjectKind =
  "cluster" | "pair" | "host" | "pairNode" | "node" | "rule" | "worker" | "group" | "resource";

export const placeKinds = ["cluster", "pair"] as const;
export const nodeKinds = ["host", "pairNode", "node"] as const;
export const serviceKinds = ["rule", "worker", "group"] as const;

export interface FleetObject {
  kind: ObjectKind;
  /** A resource's name has the form GROUP/RESOURCE. */
  name: string;
  /** The cluster or pair that it is, or belongs to. */
  cluster: string | null;
  addresses: string[];
  /** Other ways in which Bulkhead refers to it, such as `web/2` for a host ID. */
  aliases: string[];
  /** Only for a port rule. */
  ports?: PortRange[];
  /** The `VIP:PORT`, `all:PORT` or `worker:NAME` that selects only this port rule or worker. Absent if a rule shares its ports with another. */
  target?: string;
}

/** The part of a snapshot that holds names. */
export interface NamedFleet {
  nodes: readonly { name: string; cluster: string | null; addresses: readonly { address: string }[] }[];
  wlbs: readonly {
    name: string;
    vips: readonly { address: string }[];
    hosts: readonly { node: string; hostId: number }[];
    rules: readonly Pick<PortRule, "name" | "vip" | "startPort" | "endPort" | "morePorts">[];
    workers?: readonly { name: string }[];
  }[];
  mscs: readonly {
    name: string;
    nodes: readonly { name: string }[];
    groups: readonly Pick<MscsGroup, "name" | "resources">[];
  }[];
}

export function fleetObjects(fleet: NamedFleet): FleetObject[] {
  const deployed = [...fleet.wlbs.flatMap(clusterObjects), ...fleet.mscs.flatMap(pairObjects)];
  // A node also reports the virtual IPs that it holds now, but they don't identify it.
  const virtual = new Set(deployed.flatMap(({ addresses }) => addresses));
  const members = new Set(deployed.filter(isNode).map(({ name }) => name));
  const others = fleet.nodes.filter(({ name }) => !members.has(name));
  const own = new Map(
    fleet.nodes.map(({ name, addresses }) => [
      name,
      addresses.map(({ address }) => address).filter((address) => !virtual.has(address)),
    ]),
  );
  return [...deployed, ...others.map(({ name, cluster }) => bare("node", name, cluster))].map((object) => {
    return isNode(object) ? { ...object, addresses: own.get(object.name) ?? [] } : object;
  });
}

function bare(kind: ObjectKind, name: string, cluster: string | null): FleetObject {
  return { kind, name, cluster, addresses: [], aliases: [] };
}

function clusterObjects({
  name,
  vips,
  hosts,
  rules,
  workers = [],
}: NamedFleet["wlbs"][number]): FleetObject[] {
  const addresses = vips.map(({ address }) => address);
  return [
    { ...bare("cluster", name, name), addresses },
    ...hosts.map(({ node, hostId }) => ({ ...bare("host", node, name), aliases: [`${name}/${hostId}`] })),
    ...rules.map((rule) => {
      const { vip } = rule;
      const ports = rangesOf(rule);
      const port = ports
        .flatMap(({ startPort, endPort }) => [startPort, endPort])
        .find((each) => rulesOf(rules, { vip, port: each }).length === 1);
      return {
        ...bare("rule", rule.name, name),
        addresses: vip === null ? addresses : [vip],
        aliases: [
          `${vip ?? "all"}:${portText(rule)}`,
          ...singlePortsOf(rule).map(String),
          ruleTitle(name, rule, rules),
        ],
        ports,
        ...(port !== undefined && {
          target: vip === null ? `all:${port}` : endpointText({ address: vip, port }),
        }),
      };
    }),
    ...workers.map((worker) => ({ ...bare("worker", worker.name, name), target: `worker:${worker.name}` })),
  ];
}

function pairObjects({ name, nodes, groups }: NamedFleet["mscs"][number]): FleetObject[] {
  return [
    bare("pair", name, name),
    ...nodes.map((node) => bare("pairNode", node.name, name)),
    ...groups.flatMap((group) => [
      {
        ...bare("group", group.name, name),
        addresses: group.resources.flatMap((each) => (each.type === "ipAddress" ? each.address : [])),
        aliases: [
          ...group.resources.flatMap((each) => (each.type === "networkName" ? each.hostName : [])),
          `${group.name} on ${name}`,
        ],
      },
      ...group.resources.map((each) => bare("resource", `${group.name}/${each.name}`, name)),
    ]),
  ];
}

export function isNode({ kind }: FleetObject): boolean {
  return nodeKinds.some((each) => each === kind);
}

export function isService({ kind }: FleetObject): boolean {
  return serviceKinds.some((each) => each === kind);
}

/** For example `web`, `db-1`, `data/sql` or `data/sql/ip`. For a service, it is the ID. */
export function fullName(object: FleetObject): string {
  return isService(object) || object.kind === "resource" ? `${object.cluster}/${object.name}` : object.name;
}

export const kindLabels: Record<ObjectKind, string> = {
  cluster: "cluster",
  pair: "pair",
  host: "cluster host",
  pairNode: "pair node",
  node: "node",
  rule: "port rule",
  worker: "worker",
  group: "group",
  resource: "resource",
};
