/** Defines the controller's Prometheus metrics: their help texts, labels and values. */
import type {
  AuditTargetView,
  ContactView,
  ControllerView,
  FleetSnapshot,
  MscsSnapshot,
  WlbsSnapshot,
} from "@bulkhead/api";
import type { Incident } from "@bulkhead/core/incidents";
import type { Metric, MetricRow } from "@bulkhead/net";
import { type DatabaseSource, databaseMetrics } from "./database-readings.ts";
import { instanceMetrics } from "./instance-readings.ts";
import { serviceMetrics } from "./service-readings.ts";

export interface MetricsSource extends DatabaseSource {
  fleet: FleetSnapshot;
  controllers: readonly ControllerView[];
  /** Open incidents. Unlike `fleet.problems`, they exclude the brief problems of a deployment or a restart, which must not fire alert rules. */
  incidents: readonly Incident[];
  /** The number of nodes that a deployment is changing. */
  changing: number;
  auditEvents: number;
  auditTargets: readonly AuditTargetView[];
  contacts: readonly ContactView[];
  /** When the TLS certificate expires, in epoch milliseconds; null without TLS. */
  certificateEnd: number | null;
}

const flag = (on: boolean): number => (on ? 1 : 0);
const one = (value: number): MetricRow[] => [{ labels: {}, value }];

const perCluster =
  (value: (cluster: WlbsSnapshot) => number) =>
  ({ fleet }: MetricsSource): MetricRow[] =>
    fleet.wlbs.map((cluster) => ({ labels: { cluster: cluster.name }, value: value(cluster) }));

const perPair =
  (value: (pair: MscsSnapshot) => number) =>
  ({ fleet }: MetricsSource): MetricRow[] =>
    fleet.mscs.map((pair) => ({ labels: { pair: pair.name }, value: value(pair) }));

const nodes = {
  node_online: {
    kind: "gauge",
    help: "1 while the node is connected to the controller.",
    labels: ["node", "service", "cluster"],
    read: ({ fleet }) =>
      fleet.nodes.map(({ name, role, cluster, online }) => ({
        labels: { node: name, service: role ?? "", cluster: cluster ?? "" },
        value: flag(online),
      })),
  },
  node_policy_current: {
    kind: "gauge",
    help: "1 if the node runs the deployed policy, otherwise 0.",
    labels: ["node"],
    read: ({ fleet }) =>
      fleet.nodes
        .filter(({ role }) => role !== null)
        .map(({ name, generation, stray }) => ({
          labels: { node: name },
          value: flag(generation.applied === generation.desired && stray === undefined),
        })),
  },
  nodes_changing: {
    kind: "gauge",
    help: "Number of nodes that a deployment is changing.",
    labels: [],
    read: ({ changing }) => one(changing),
  },
} satisfies Record<string, Metric<MetricsSource>>;

const clusters = {
  cluster_hosts: {
    kind: "gauge",
    help: "Number of hosts in the WLBS cluster.",
    labels: ["cluster"],
    read: perCluster(({ hosts }) => hosts.length),
  },
  cluster_hosts_converged: {
    kind: "gauge",
    help: "Number of hosts that are converged and accept new clients.",
    labels: ["cluster"],
    read: perCluster(
      ({ hosts }) => hosts.filter(({ isFresh, status }) => isFresh && status?.state === "converged").length,
    ),
  },
  pair_protected: {
    kind: "gauge",
    help: "1 if the pair is known to survive the loss of a node; 0 if it would not, or if that is unknown.",
    labels: ["pair"],
    read: perPair(({ protection }) => flag(protection.isProtected)),
  },
  pair_view_age_seconds: {
    kind: "gauge",
    help: "Time since the last report from either node of the pair.",
    labels: ["pair"],
    read: ({ fleet }) =>
      fleet.mscs.flatMap(({ name, viewAt }) =>
        viewAt === null ? [] : [{ labels: { pair: name }, value: Math.max(0, fleet.at - viewAt) / 1_000 }],
      ),
  },
  group_online: {
    kind: "gauge",
    help: "1 while the group is online. The node label names its current owner.",
    labels: ["pair", "group", "node"],
    read: ({ fleet }) =>
      fleet.mscs.flatMap((pair) =>
        (pair.view?.groups ?? []).map(({ name, state, owner }) => ({
          labels: { pair: pair.name, group: name, node: owner ?? "" },
          value: flag(state === "online"),
        })),
      ),
  },
} satisfies Record<string, Metric<MetricsSource>>;

const problems = {
  problems: {
    kind: "gauge",
    help: "Number of unresolved problems in open incidents, by place.",
    labels: ["kind", "place", "severity"],
    // Rows with the same labels are added up.
    read: ({ incidents }) =>
      incidents.flatMap(({ place, troubles }) =>
        troubles
          .filter(({ endedAt }) => endedAt === null)
          .map(({ severity }) => ({ labels: { kind: place.kind, place: place.name, severity }, value: 1 })),
      ),
  },
  wall_breached: {
    kind: "gauge",
    help: "1 while a node runs both services, or an address is used in both tiers.",
    labels: [],
    read: ({ incidents }) => one(flag(incidents.some(({ place }) => place.kind === "wall"))),
  },
} satisfies Record<string, Metric<MetricsSource>>;

const controller = {
  controller_active: {
    kind: "gauge",
    help: "1 for the active controller, 0 for the others.",
    labels: ["controller", "version"],
    read: ({ controllers }) =>
      controllers.map(({ url, version, state }) => ({
        labels: { controller: url, version },
        value: flag(state === "active"),
      })),
  },
  controller_ready: {
    kind: "gauge",
    help: "1 while the controller is active or could take over.",
    labels: ["controller"],
    read: ({ controllers }) =>
      controllers.map(({ url, state, problem }) => ({
        labels: { controller: url },
        value: flag(state !== "offline" && problem === null),
      })),
  },
  audit_events_total: {
    kind: "counter",
    help: "Number of events in the audit log.",
    labels: [],
    read: ({ auditEvents }) => one(auditEvents),
  },
  audit_target_behind_events: {
    kind: "gauge",
    help: "Number of audit events not yet delivered to the target.",
    labels: ["target"],
    read: ({ auditTargets, auditEvents }) =>
      auditTargets.map(({ url, sentSeq }) => ({
        labels: { target: url },
        value: Math.max(0, auditEvents - sentSeq),
      })),
  },
  contact_failing: {
    kind: "gauge",
    help: "1 while notifications are not reaching the contact point.",
    labels: ["contact"],
    read: ({ contacts }) =>
      contacts.map(({ name, failing }) => ({ labels: { contact: name }, value: flag(failing !== null) })),
  },
  certificate_end_timestamp_seconds: {
    kind: "gauge",
    help: "When the TLS certificate expires. Absent without TLS.",
    labels: ["certificate"],
    // A metric without labels would be exported as 0 when there is no certificate.
    read: ({ certificateEnd }) =>
      certificateEnd === null
        ? []
        : [{ labels: { certificate: "controller" }, value: certificateEnd / 1_000 }],
  },
} satisfies Record<string, Metric<MetricsSource>>;

/** Keyed by name, without the `bulkhead_` prefix. */
export const metrics: Record<string, Metric<MetricsSource>> = {
  ...serviceMetrics,
  ...nodes,
  ...clusters,
  ...instanceMetrics,
  ...problems,
  ...controller,
  ...databaseMetrics,
};
