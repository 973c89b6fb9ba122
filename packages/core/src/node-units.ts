/** The systemd units whose logs Bulkhead shows for a node, and those that it restarts. */
import { backupUnit, fullUnitName, workerUnits } from "./fleet/unit-names.ts";
import { pairsWithTerms } from "./fleet/witness-policy.ts";
import type { NodePolicy } from "./plan/types.ts";
import { probesOf } from "./probes/index.ts";
import type { WlbsPolicy } from "./wlbs/types.ts";

const agentUnits = ["bulkhead-agent", "bulkhead-agent-update", "bulkhead-agent-back", "bulkhead-patch"];
const frontUnits = ["bulkhead-drain", "bulkhead-nonlocal-bind"];

/** Bulkhead's own units, the daemons that it runs on such a node, and the units that the fleet file names. */
export function nodeUnits(policy: NodePolicy | null): string[] {
  return [...new Set([...agentUnits, ...serviceUnits(policy), ...backupUnits(policy)].map(fullUnitName))];
}

/** What an agent lets the controller read. The daemons' logs explain why a first policy could not be applied. */
export function readableUnits(policy: NodePolicy | null): string[] {
  const daemons = ["pacemaker", "corosync", "corosync-qdevice", "corosync-qnetd", "bulkhead-terms"];
  return [...nodeUnits(policy), ...[...daemons, ...frontUnits].map(fullUnitName)];
}

/** The only units that an operator can restart, besides those of workers. Pacemaker restarts those of a pair. */
export function serverUnits({ rules, application }: Pick<WlbsPolicy, "rules" | "application">): string[] {
  const servers = rules.flatMap(({ unit }) => (unit ? fullUnitName(unit) : []));
  return [...new Set([...servers, ...(application?.units ?? [])])];
}

function serviceUnits(policy: NodePolicy | null): string[] {
  if (policy?.service === "wlbs") {
    const checks = policy.wlbs.rules.flatMap(probesOf).map(({ check }) => check);
    const probed = checks.flatMap((check) => (check.kind === "unit" ? [check.name] : []));
    return [
      ...frontUnits,
      ...probed,
      ...serverUnits(policy.wlbs),
      ...(policy.wlbs.workers ?? []).flatMap(workerUnits),
    ];
  }
  if (policy?.service === "witness")
    return ["corosync-qnetd", ...(pairsWithTerms(policy.witness).length > 0 ? ["bulkhead-terms"] : [])];
  if (policy?.service !== "mscs") return [];
  const { witness, groups } = policy.mscs;
  const named = groups
    .flatMap(({ resources }) => resources)
    .flatMap((resource) => (resource.type === "genericService" ? [resource.unit] : []));
  // For a slice, journalctl would show every unit in it.
  const own = named.filter((unit) => !unit.endsWith(".slice"));
  return ["pacemaker", "corosync", ...(witness ? ["corosync-qdevice"] : []), ...own];
}

function backupUnits(policy: NodePolicy | null): string[] {
  const stanzas = policy?.repositories?.map(({ stanza }) => stanza) ?? [];
  const backups = stanzas.flatMap((stanza) => ["full", "diff"].map((type) => backupUnit(stanza, type)));
  return stanzas.length > 0 ? ["bulkhead-pgbackrest", ...backups] : [];
}

/** PostgreSQL writes to a file instead of the journal. This name stands for it wherever a unit's does. */
export const serverLogName = (group: string, resource: string): string => `postgresql:${group}.${resource}`;

/** The logs of a node's PostgreSQL servers. */
export function serverLogs(policy: NodePolicy | null): { name: string; group: string; resource: string }[] {
  return (policy?.service === "mscs" ? policy.mscs.groups : []).flatMap(({ name: group, resources }) =>
    resources
      .filter(({ type }) => type === "postgresql" || type === "replicatedPostgresql")
      .map(({ name: resource }) => ({ name: serverLogName(group, resource), group, resource })),
  );
}
