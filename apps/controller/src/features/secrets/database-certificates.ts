/** Which machines need the certificates of the replicated databases. A pair with one gets its own, and its possible clients get the CA's. */
import { getOwn } from "@bulkhead/core/fleet";
import { type DatabaseSubject, databaseSubject } from "@bulkhead/core/mscs";
import type { Plan } from "@bulkhead/core/plan";
import type { LiveFleet } from "../../base/reports/live-fleet.ts";
import type { ClusterSecrets } from "./cluster-secrets.ts";

export interface CertificateSources {
  live: Pick<LiveFleet, "get">;
  clusterSecrets: Pick<ClusterSecrets, "sentDatabaseTls">;
}

export interface DatabaseTlsOrder {
  /** Null for a machine that only verifies. */
  subject: DatabaseSubject | null;
  /** Identifies what the machine gets. */
  key: string;
}

type Policies = Plan["policies"];

const fleetsWithDatabases = new WeakMap<Policies, boolean>();

function orderFor(policies: Policies, node: string): DatabaseTlsOrder | null {
  const policy = getOwn(policies, node);
  if (policy?.service !== "wlbs" && policy?.service !== "mscs") return null;
  const hasDatabase =
    fleetsWithDatabases.get(policies) ??
    Object.values(policies).some((one) => one.service === "mscs" && databaseSubject(one.mscs) !== null);
  fleetsWithDatabases.set(policies, hasDatabase);
  if (!hasDatabase) return null;
  const subject = policy.service === "mscs" ? databaseSubject(policy.mscs) : null;
  return {
    subject,
    key: subject ? [subject.name, ...subject.hostNames, ...subject.addresses].join(" ") : "CA",
  };
}

/** The certificates for the node's next bundle. Agents before level 2 refuse them, and an offline agent's level is unknown. */
export function databaseTlsFor(
  { live, clusterSecrets }: CertificateSources,
  policies: Policies,
  node: string,
): DatabaseTlsOrder | null {
  const hasIt = (name: string): boolean => clusterSecrets.sentDatabaseTls(name) !== null;
  const canRead = (name: string): boolean => {
    const entry = live.get(name);
    return entry?.online ? entry.agentLevel >= 2 : hasIt(name);
  };
  const [order, policy] = [orderFor(policies, node), getOwn(policies, node)];
  // A pair changes over together. Otherwise a failover would present its clients with a certificate from another CA.
  const isChangeover = order?.subject && policy?.service === "mscs" && !hasIt(node);
  const readers = isChangeover ? policy.mscs.nodes.map((member) => member.node) : [node];
  return readers.every(canRead) ? order : null;
}

/** A new bundle would bring the node a certificate that it lacks. */
export function lacksDatabaseTls(sources: CertificateSources, policies: Policies, node: string): boolean {
  const order = databaseTlsFor(sources, policies, node);
  return order !== null && order.key !== sources.clusterSecrets.sentDatabaseTls(node);
}

/** Both of a database's `nodes` were sent its certificate, and every online machine the CA's. */
export function isDatabaseTlsDeployed(
  { live, clusterSecrets }: CertificateSources,
  policies: Policies,
  nodes: readonly string[],
): boolean {
  return Object.keys(policies).every((node) => {
    const [order, sent] = [orderFor(policies, node), clusterSecrets.sentDatabaseTls(node)];
    if (nodes.includes(node)) return order?.key === sent;
    return order === null || sent !== null || !live.get(node)?.online;
  });
}
