/** The console's top-level pages, and a builder for each of its URLs. */

export const navPages = [
  { id: "overview", label: "Overview", path: "/" },
  { id: "load-balancing", label: "Load balancing", path: "/load-balancing" },
  { id: "failover", label: "Failover", path: "/failover" },
  { id: "nodes", label: "Nodes", path: "/nodes" },
  { id: "deployments", label: "Deployments", path: "/deployments" },
  { id: "readiness", label: "Readiness", path: "/readiness" },
  { id: "what-if", label: "What-if", path: "/what-if" },
  { id: "audit", label: "Audit log", path: "/audit" },
  { id: "alerts", label: "Alerts", path: "/alerts" },
  { id: "settings", label: "Settings", path: "/settings" },
] as const;

export type PageId = (typeof navPages)[number]["id"];

/** A service's history. `range` is hour, day, week or month. */
export const servicePath = (id: string, range: string | null = null) =>
  `/service?id=${encodeURIComponent(id)}${range === null ? "" : `&range=${range}`}`;
/** The risks of a cluster, pair, service or node. Null shows the whole fleet. */
export const readinessPath = (name: string | null = null): string =>
  `/readiness${name === null ? "" : `?name=${encodeURIComponent(name)}`}`;
/** The page for a WLBS cluster. */
export const wlbsPath = (cluster: string) => `/load-balancing?cluster=${encodeURIComponent(cluster)}`;
/** The tabs of a WLBS cluster's page. The first is the default. */
export type WlbsView = "hosts" | "rules" | "heartbeats" | "history" | "ask" | "counters" | "setup";
/** A tab of a WLBS cluster's page. `rule` selects a port rule in it. */
export const wlbsViewPath = (cluster: string, view: WlbsView, rule: string | null = null) =>
  `${wlbsPath(cluster)}${view === "hosts" ? "" : `&view=${view}`}${rule === null ? "" : `&rule=${encodeURIComponent(rule)}`}`;
/** The packet lookup form, with this host listed first in the results. */
export const wlbsLookupPath = (cluster: string, host: string) =>
  `${wlbsViewPath(cluster, "ask")}&host=${encodeURIComponent(host)}`;
/** The form for a WLBS cluster. Pass null to create a new one. */
export const clusterFormPath = (cluster: string | null) =>
  `/load-balancing/edit?what=cluster${cluster === null ? "" : `&cluster=${encodeURIComponent(cluster)}`}`;
/** The form for a part of a WLBS cluster. Without `name`, it creates a new one. */
export const wlbsFormPath = (
  cluster: string,
  what: "vip" | "host" | "remove-host" | "rule" | "weights",
  name: string | null = null,
) => `/load-balancing/edit?${new URLSearchParams({ what, cluster, ...(name === null ? {} : { name }) })}`;
/** Converts keepalived's configuration to a cluster in the draft. */
export const newServicePath = "/new-service";

export const importKeepalivedPath = "/load-balancing/import";
/** The page for an MSCS pair. */
export const mscsPath = (cluster: string) => `/failover?cluster=${encodeURIComponent(cluster)}`;
/** The tabs of a pair's page. The first is the default. */
export type MscsView =
  | "groups"
  | "nodes"
  | "networks"
  | "quorum"
  | "history"
  | "what-if"
  | "setup"
  | "validation";
/** A tab of a pair's page. */
export const mscsViewPath = (cluster: string, view: MscsView) =>
  `${mscsPath(cluster)}${view === "groups" ? "" : `&view=${view}`}`;
/** The list of unmanaged pairs, or the adoption report for the pair that `node` reports. */
export const adoptPath = (node: string | null = null) =>
  `/failover/adopt${node === null ? "" : `?node=${encodeURIComponent(node)}`}`;
/** The forms for a pair, group or resource. Pass null to create a new one. */
export const pairFormPath = (cluster: string | null) =>
  `/failover/edit?what=pair${cluster === null ? "" : `&cluster=${encodeURIComponent(cluster)}`}`;
export const groupFormPath = (cluster: string, group: string | null) =>
  `/failover/edit?what=group&cluster=${encodeURIComponent(cluster)}${group === null ? "" : `&group=${encodeURIComponent(group)}`}`;
export const resourceFormPath = (cluster: string, group: string, resource: string | null) =>
  `/failover/edit?what=resource&cluster=${encodeURIComponent(cluster)}&group=${encodeURIComponent(group)}${resource === null ? "" : `&resource=${encodeURIComponent(resource)}`}`;
/** The What-if page, optionally for one pair or plan. */
export const whatIfPath = (about: { cluster: string } | { plan: string } | null = null) =>
  about === null
    ? "/what-if"
    : "cluster" in about
      ? `/what-if?cluster=${encodeURIComponent(about.cluster)}`
      : `/what-if?plan=${encodeURIComponent(about.plan)}`;
/** A tab of a node's page. */
export const nodePath = (node: string, view: "overview" | "history" | "logs" = "overview") =>
  `/nodes?node=${encodeURIComponent(node)}${view === "overview" ? "" : `&view=${view}`}`;
/** Opens the dialog that takes a machine out of service. */
export const takeOutPath = (node: string) => `${nodePath(node)}&maintain`;
/** The list of patch runs and maintenance, or the page of one of them. */
export const patchPath = (job: string | null = null) =>
  `/nodes/patch${job === null ? "" : `?job=${encodeURIComponent(job)}`}`;
export const drillPath = (id: string) => `/readiness?drill=${encodeURIComponent(id)}`;
/** The page for a deployment. */
export const deploymentPath = (id: string) => `/deployments?id=${encodeURIComponent(id)}`;
/** The draft, with links to the forms. */
export const draftPath = "/deployments?draft";
/** The draft in the YAML editor. */
export const newDeploymentPath = "/deployments?new";
/** Opens the maintenance window dialog for a node, cluster or pair. */
export const maintenancePath = (on: string) => `/alerts?work=${encodeURIComponent(on)}`;
/** The page for an incident. The controller's notifications link to this URL too. */
export const incidentPath = (id: string) => `/alerts?incident=${encodeURIComponent(id)}`;
/** The incident list on the Alerts page. */
export const incidentsPath = "/alerts#incidents";
/** The audit log with filters, in the format that `readAuditFilter` accepts. */
export function auditPath(filters: Record<string, string>): string {
  const given = Object.entries(filters).filter(([, value]) => value !== "");
  return given.length === 0 ? "/audit" : `/audit?${new URLSearchParams(given)}`;
}
/** The sign-in page, which redirects to `next` afterward. */
export const signInPath = (next: string) => `/sign-in?next=${encodeURIComponent(next)}`;

/** Prevents open redirects: anything but a path on this origin becomes "/". */
export function safeNext(next: string | null): string {
  return next && /^\/(?![/\\])/.test(next) ? next : "/";
}

export const auditIntegrityPath = "/audit?show=targets";
