/** The systemd units whose logs Bulkhead shows for a node. */
import { pairsWithTerms } from "../fleet/witness-policy.ts";
import { probesOf } from "../probes/index.ts";
import type { NodePolicy } from "./types.ts";

const agentUnits = ["bulkhead-agent", "bulkhead-agent-update", "bulkhead-agent-back", "bulkhead-patch"];

/** Bulkhead's own units, the daemons that it runs on such a node, and the units that the fleet file names. */
export function nodeUnits(policy: NodePolicy | null): string[] {
  return [...new Set([...agentUnits, ...serviceUnits(policy)].map(fullUnitName))];
}

function serviceUnits(policy: NodePolicy | null): string[] {
  if (policy?.service === "wlbs") {
    const checks = policy.wlbs.rules.flatMap(probesOf).map(({ check }) => check);
    const probed = checks.flatMap((check) => (check.kind === "unit" ? [check.name] : []));
    return ["bulkhead-drain", "bulkhead-nonlocal-bind", ...probed];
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

/** As in systemd, a name without a type is a service. */
export function fullUnitName(unit: string): string {
  return /\.(service|socket|target|timer|mount|automount|path|scope)$/.test(unit) ? unit : `${unit}.service`;
}
