/** Compiles the validated intent of a WLBS cluster into the policy that all its hosts share. */
import {
  type Cidr,
  clusterMacOf,
  fnv1a,
  fullUnitName,
  getOwn,
  heartbeatGroupOf,
  parseCidr,
  valuesOf,
} from "../fleet/index.ts";
import { probesOf } from "../probes/index.ts";
import {
  type Application,
  type ClusterHost,
  clusterFields,
  hostFields,
  type PortRule,
  ruleFields,
  type WlbsPolicy,
  type WorkerPolicy,
  workerFields,
} from "../wlbs/index.ts";
import type { RuleIntent, WlbsIntent, WorkerIntent } from "./types.ts";

/** Load weight of a host under equal load: WMI's default (MicrosoftNLB_PortRuleEx). */
export const equalLoadWeight = 50;

/** NLB's own remote-control port (KB 193601), here for heartbeats. */
const heartbeatPort = 2504;

/** Throws if the intent violates a rule that the guard should have enforced. */
export function compileWlbs(cluster: string, wlbs: WlbsIntent): WlbsPolicy {
  const vips = wlbs.vips.map((text) => readCidr(cluster, text));
  const primary = vips[0]?.address;
  if (primary === undefined) throw new Error(`validation missed that ${cluster} has no virtual IP`);
  const { clusterMac, heartbeatGroup } = deliveryOf(wlbs, primary);
  if (clusterMac === null && wlbs.mode !== "direct")
    throw new Error(`validation missed that ${cluster} has no cluster MAC`);
  const hosts = Object.entries(wlbs.hosts)
    .map(([node, host]): ClusterHost => {
      const { id, dedicatedIp, interface: interfaceName } = host;
      const { address, prefixLength } = readCidr(cluster, dedicatedIp);
      if (interfaceName === null)
        throw new Error(`validation missed that ${node} of ${cluster} has no network interface`);
      const place = { dedicatedIp: address, prefixLength, interface: interfaceName };
      return { ...valuesOf(hostFields, host), node, hostId: id, ...place };
    })
    .sort((a, b) => a.hostId - b.hostId);
  const workers = Object.entries(wlbs.workers ?? {})
    .map(([name, worker]) => compileWorker(name, worker, hosts))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  return {
    ...valuesOf(clusterFields, wlbs),
    cluster,
    vips,
    clusterMac,
    hosts,
    rules: Object.entries(wlbs.rules)
      .map(([name, rule]) => compileRule(name, rule, hosts))
      .sort(byPorts),
    ...(wlbs.application && { application: compileApplication(wlbs.application) }),
    ...(workers.length > 0 && { workers }),
    // The seed must be the same on all hosts, differ between clusters, and never change for an existing cluster.
    hashSeed: fnv1a(`${cluster} ${primary}`),
    heartbeatGroup,
    heartbeatPort,
  };
}

/** The cluster MAC (manual or derived, null if there is none) and the heartbeat group. `primary` must be canonical. */
export function deliveryOf(
  { mode, clusterMac: manual }: Pick<WlbsIntent, "mode" | "clusterMac">,
  primary: string,
): { clusterMac: string | null; heartbeatGroup: string } {
  const clusterMac = mode === "direct" ? null : (manual ?? clusterMacOf(mode, primary));
  return { clusterMac, heartbeatGroup: heartbeatGroupOf(mode, primary, clusterMac) };
}

function compileRule(name: string, rule: RuleIntent, hosts: readonly ClusterHost[]): PortRule {
  const [probe = null, ...moreProbes] = probesOf(rule);
  return {
    ...valuesOf(ruleFields, rule),
    name,
    probe,
    ...(moreProbes.length > 0 && { moreProbes }),
    weights: hosts.map(({ node, hostId }) => ({
      hostId,
      weight: getOwn(rule.weights, node) ?? equalLoadWeight,
    })),
    priorities: prioritiesOf(rule, hosts),
  };
}

function compileApplication({ units, environment }: Application): Application {
  return { units: [...new Set(units.map(fullUnitName))], environment };
}

function compileWorker(name: string, worker: WorkerIntent, hosts: readonly ClusterHost[]): WorkerPolicy {
  const unit = fullUnitName(worker.unit);
  return { ...valuesOf(workerFields, worker), name, unit, priorities: prioritiesOf(worker, hosts) };
}

function prioritiesOf(
  { priorities }: RuleIntent | WorkerIntent,
  hosts: readonly ClusterHost[],
): PortRule["priorities"] {
  return hosts.map(({ node, hostId }) => ({ hostId, priority: getOwn(priorities, node) ?? hostId }));
}

/** Sorts by port, virtual IP and protocol. Rules never overlap, so there are no ties. */
function byPorts(a: PortRule, b: PortRule): number {
  const key = (rule: PortRule) => `${rule.vip ?? ""} ${rule.protocol}`;
  return a.startPort - b.startPort || (key(a) < key(b) ? -1 : 1);
}

function readCidr(cluster: string, text: string): Cidr {
  const cidr = parseCidr(text);
  if (cidr === null) throw new Error(`validation missed the invalid address ${text} in ${cluster}`);
  return cidr;
}
