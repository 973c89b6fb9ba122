/** WLBS host reports of realistic size, taken from a simulated cluster that has run for a while. */
import {
  BUCKET_COUNT,
  noFlow,
  noTraffic,
  statusOf,
  type WlbsPolicy,
  type WlbsStatus,
} from "@bulkhead/core/wlbs";
import type { StatusReport } from "@bulkhead/protocol";
import { WlbsLab } from "@bulkhead/testkit/wlbs-lab";

/** The largest allowed cluster. */
export const hostsMax = 32;

/** Ordered by host ID. One host is restarted, so that all reports have a history. */
export function makeReports(): WlbsStatus[] {
  const lab = new WlbsLab({ seed: 1, hosts: hostsMax });
  const last = lab.host(`web-${hostsMax}`);
  lab.bootAll();
  lab.run(2_000);
  last.kill();
  lab.run(2_000);
  last.boot();
  lab.run(2_000);
  return lab.hosts.map(({ state, clock }) => ({
    ...statusOf(state, clock.now()),
    openConnections: 12,
    leaseAlive: true,
    traffic: noTraffic,
    rejectedBeats: {},
  }));
}

/** The cluster without the hosts that a site outage takes. */
export function survivorsOf(policy: WlbsPolicy): WlbsPolicy {
  return { ...policy, hosts: policy.hosts.slice(0, Math.ceil(policy.hosts.length / 2)) };
}

interface Reporter {
  policy: WlbsPolicy;
  node: string;
  /** The number of reports that it has sent. */
  count: number;
  /** The cluster's first host has no server, and its second has no lease. */
  isDegraded: boolean;
}

/** The report of a lightly loaded host. */
export function hostReport(
  reports: readonly WlbsStatus[],
  { policy, node, count, isDegraded }: Reporter,
): StatusReport {
  const { cluster, hosts, rules, vips } = policy;
  const position = hosts.findIndex((host) => host.node === node);
  const report = reports[position];
  if (!report) throw new Error(`${node} is not a host of ${cluster}`);
  const flow = {
    ...noFlow,
    acceptedPackets: 20 * count,
    acceptedBytes: 9_000 * count,
    foreignPackets: 600 * count,
  };
  const members = hosts.flatMap((host, index) => {
    const member = report.members[index];
    const lastHeardMsAgo = host.node === node ? 0 : Math.floor(Math.random() * 125);
    return member ? [{ ...member, node: host.node, lastHeardMsAgo }] : [];
  });
  const traffic = {
    ...noTraffic,
    ...flow,
    leaseRenewals: 4 * count,
    rules: rules.map(({ name }) => ({ name, ...flow })),
    vips: vips.map(({ address }) => ({ address, ...flow })),
    bucketGroups: Array.from({ length: 16 }, (_, group) => count + group),
  };
  // The cluster can be smaller than the simulated one. Its shares must still add up, or its services count as degraded.
  const ownedCount = Math.ceil((BUCKET_COUNT - position) / hosts.length);
  const listener = isDegraded && position === 0 ? ("none" as const) : ("listening" as const);
  const leaseAlive = !(isDegraded && position === 1);
  const views = rules.flatMap(({ name }) =>
    report.rules.slice(0, 1).map((view) => ({ ...view, name, ownedCount, listener })),
  );
  return { service: "wlbs", wlbs: { ...report, cluster, members, rules: views, traffic, leaseAlive } };
}
