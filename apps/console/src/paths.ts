/** The console's top-level pages, and a builder for each of its URLs. */

export const navPages = [
  { id: "overview", label: "Overview", path: "/" },
  { id: "services", label: "Services", path: "/services" },
  { id: "machines", label: "Machines", path: "/machines" },
  { id: "incidents", label: "Incidents", path: "/incidents" },
  { id: "changes", label: "Changes", path: "/changes" },
  { id: "readiness", label: "Readiness", path: "/readiness" },
  { id: "audit", label: "Audit log", path: "/audit" },
  { id: "settings", label: "Settings", path: "/settings" },
] as const;

export type PageId = (typeof navPages)[number]["id"];

/** `words` also find the page in the command palette. */
export const settingsPages = [
  { id: "profile", label: "Profile", words: "password passkey second factor 2fa theme dark appearance" },
  { id: "users", label: "Users", words: "invite people roles access links enrollment" },
  { id: "sign-in", label: "Sign-in", words: "sso oidc single sign-on provider login mfa" },
  { id: "tokens", label: "API tokens", words: "cli scripts keys" },
  { id: "secrets", label: "Secrets", words: "passwords credentials" },
  { id: "contacts", label: "Contact points", words: "alerts notifications email slack webhook pager" },
  {
    id: "controller",
    label: "Controller",
    words: "backups restore standby address support bundle support-bundle",
  },
] as const;

export type SettingsPageId = (typeof settingsPages)[number]["id"];
export const settingsPath = (page: SettingsPageId) => `/settings?page=${page}`;

export const servicePath = (id: string) => `/services?id=${encodeURIComponent(id)}`;
/** The risks of a cluster, pair, service or node. Null shows the whole fleet. */
export const readinessPath = (name: string | null = null): string =>
  `/readiness${name === null ? "" : `?name=${encodeURIComponent(name)}`}`;
/** A WLBS cluster's page, with the dialog for a release open. */
export const releasePath = (cluster: string): string => `${wlbsPath(cluster)}&release`;
/** The page for a WLBS cluster. */
export const wlbsPath = (cluster: string) => `/services/wlbs?cluster=${encodeURIComponent(cluster)}`;
/** The tabs of a WLBS cluster's page. The first is the default. */
export type WlbsView =
  "hosts" | "rules" | "workers" | "heartbeats" | "history" | "ask" | "counters" | "setup";
/** A tab of a WLBS cluster's page. `rule` selects a port rule in it. */
export const wlbsViewPath = (cluster: string, view: WlbsView, rule: string | null = null) =>
  `${wlbsPath(cluster)}${view === "hosts" ? "" : `&view=${view}`}${rule === null ? "" : `&rule=${encodeURIComponent(rule)}`}`;
/** The packet lookup form, with this host listed first in the results. */
export const wlbsLookupPath = (cluster: string, host: string) =>
  `${wlbsViewPath(cluster, "ask")}&host=${encodeURIComponent(host)}`;
/** The form for a WLBS cluster. Pass null to create a new one. */
export const clusterFormPath = (cluster: string | null) =>
  `/services/wlbs/edit?what=cluster${cluster === null ? "" : `&cluster=${encodeURIComponent(cluster)}`}`;
/** The form for a part of a WLBS cluster. Without `name`, it creates a new one. */
export const wlbsFormPath = (
  cluster: string,
  what: "vip" | "host" | "remove-host" | "rule" | "weights" | "worker",
  name: string | null = null,
) => `/services/wlbs/edit?${new URLSearchParams({ what, cluster, ...(name === null ? {} : { name }) })}`;
export const newServicePath = "/services/new";
/** Adds an enrolled machine to a cluster. */
export const addHostPath = (node: string, cluster: string): string =>
  `${newServicePath}?${new URLSearchParams({ add: node, cluster })}`;
/** Converts keepalived's configuration to a cluster in the draft. */
export const importKeepalivedPath = "/services/wlbs/import";
/** The page for an MSCS pair. */
export const mscsPath = (cluster: string) => `/services/mscs?cluster=${encodeURIComponent(cluster)}`;
/** The tabs of a pair's page. The first is the default. */
export type MscsView = "groups" | "nodes" | "networks" | "quorum" | "history" | "setup" | "validation";
/** A tab of a pair's page. */
export const mscsViewPath = (cluster: string, view: MscsView) =>
  `${mscsPath(cluster)}${view === "groups" ? "" : `&view=${view}`}`;
/** The list of unmanaged pairs, or the adoption report for the pair that `node` reports. */
export const adoptPath = (node: string | null = null) =>
  `/services/mscs/adopt${node === null ? "" : `?node=${encodeURIComponent(node)}`}`;
/** The forms for a pair, group or resource. Pass null to create a new one. */
export const pairFormPath = (cluster: string | null) =>
  `/services/mscs/edit?what=pair${cluster === null ? "" : `&cluster=${encodeURIComponent(cluster)}`}`;
export const groupFormPath = (cluster: string, group: string | null) =>
  `/services/mscs/edit?what=group&cluster=${encodeURIComponent(cluster)}${group === null ? "" : `&group=${encodeURIComponent(group)}`}`;
export const resourceFormPath = (cluster: string, group: string, resource: string | null) =>
  `/services/mscs/edit?what=resource&cluster=${encodeURIComponent(cluster)}&group=${encodeURIComponent(group)}${resource === null ? "" : `&resource=${encodeURIComponent(resource)}`}`;
/** The forms for a group's replicated database. */
export const databaseFormPath = (
  { cluster, group }: { cluster: string; group: string },
  what: "settings" | "source" | "backup",
): string => `/services/mscs/edit?${new URLSearchParams({ what, cluster, group })}`;
/** The What-if page, optionally for one pair or plan. */
export const whatIfPath = (about: { cluster: string } | { plan: string } | null = null) =>
  about === null
    ? "/readiness/what-if"
    : "cluster" in about
      ? `/readiness/what-if?cluster=${encodeURIComponent(about.cluster)}`
      : `/readiness/what-if?plan=${encodeURIComponent(about.plan)}`;
/** A tab of a node's page. */
export const nodePath = (node: string, view: "overview" | "history" | "logs" = "overview") =>
  `/machines?node=${encodeURIComponent(node)}${view === "overview" ? "" : `&view=${view}`}`;
export const logsPath = (node: string, unit = "") =>
  `${nodePath(node, "logs")}${unit && `&unit=${encodeURIComponent(unit)}`}`;
/** Opens the dialog that takes a machine out of service. */
export const takeOutPath = (node: string) => `${nodePath(node)}&maintain`;
/** The page of a patch run, which can also show any other job. */
export const patchPath = (job: string) => `/changes?job=${encodeURIComponent(job)}`;
export const drillPath = (id: string) => `/changes?drill=${encodeURIComponent(id)}`;
/** The page for a deployment. */
export const deploymentPath = (id: string) => `/changes?id=${encodeURIComponent(id)}`;
export const jobPath = ({ id, kind }: { id: string; kind: string }) =>
  (kind === "deployment" ? deploymentPath : kind === "drill" ? drillPath : patchPath)(id);
/** The draft, with links to the forms. */
export const draftPath = "/changes?draft";
/** The draft in the YAML editor. */
export const newDeploymentPath = "/changes?new";
/** Opens the maintenance window dialog for a node, cluster or pair. */
export const maintenancePath = (on: string) => `/incidents?work=${encodeURIComponent(on)}`;
/** The page for an incident. The controller's notifications link to this URL too. */
export const incidentPath = (id: string) => `/incidents?incident=${encodeURIComponent(id)}`;
/** The incident list below the current problems. */
export const incidentsPath = "/incidents#incidents";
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
