/**
 * Policy of a pair -> CIB model. Pure: the same policy gives the same model on both nodes, so it does not
 * matter which of them writes it. docs/mscs.md, "Groups and resources", has the table.
 */

import type { MscsPolicy } from "../types.ts";
import { alertId, alertScript, alertSpool } from "./alerts.ts";
import type { CibAlert, CibModel } from "./cib-model.ts";
import { fenceDevices, notOnItself } from "./compile-fencing.ts";
import { antiAffinities, compileGroup, groupOrders, ownerLocations } from "./compile-group.ts";
import { revisionProperty } from "./revision.ts";

export { failsBackAtOnce, possibleOwnersOf } from "./compile-group.ts";

/**
 * Above every location score and all that anti-affinity adds up to: a group stays where it is (MSCS default, "prevent
 * failback").
 */
const stickiness = 10_000;

/** Tells the node's agent of every event at once (alerts.ts). */
const alert: CibAlert = {
  id: alertId,
  path: alertScript,
  meta: { timeout: "5s", "timestamp-format": "%s.%06N" },
  recipients: [{ id: `${alertId}-spool`, value: alertSpool }],
};

/** Compiles the whole policy for a revision of the CIB (revision.ts). Throws on dependencies that the planner must have refused (R26). */
export function compileCib(policy: MscsPolicy, revision = 0): CibModel {
  const target = { engine: policy.engine, revision };
  const noted = revision === 0 ? {} : { [revisionProperty]: String(revision) };
  const nodes = policy.nodes.map((node) => node.node);
  const colocations = antiAffinities(policy.groups);
  const groups = {
    groups: policy.groups.map((group) => compileGroup(target, group, stickiness)),
    orders: policy.groups.flatMap((group) => groupOrders(target, group)),
    colocations,
  };
  const owners = policy.groups.flatMap((group) =>
    ownerLocations(
      group,
      nodes,
      colocations.some((item) => item.resource === group.name || item.with === group.name),
    ),
  );
  // What belongs to the engine as a whole is not ours in an adopted pair.
  if (policy.engine === "adopted")
    return { properties: noted, resourceDefaults: {}, fencing: [], ...groups, locations: owners, alerts: [] };
  const fencing = fenceDevices(policy, revision);
  return {
    properties: { ...engineProperties(policy, revision), ...noted },
    resourceDefaults: { "resource-stickiness": String(stickiness) },
    fencing,
    ...groups,
    locations: [...owners, ...(fencing.length === 0 ? [] : nodes).map(notOnItself)],
    alerts: [alert],
  };
}

/** Ids of everything that Bulkhead puts into the sections `resources`, `constraints` and `alerts`, sorted. */
export function ownedIds(model: CibModel): string[] {
  const { fencing, groups, locations, orders, colocations, alerts } = model;
  return [...fencing, ...groups, ...locations, ...orders, ...colocations, ...alerts]
    .map((item) => item.id)
    .sort();
}

function engineProperties(policy: MscsPolicy, revision: number): Record<string, string> {
  const [enabled, timeout] = [String(policy.fencing !== null), "60s"];
  return {
    "stonith-enabled": enabled,
    "stonith-timeout": timeout,
    // Their names since Pacemaker 3.0.2, which warns of the old ones unless these are set. Older versions ignore them.
    ...(revision >= 1 ? { "fencing-enabled": enabled, "fencing-timeout": timeout } : {}),
    "no-quorum-policy": "stop",
    // A failed start counts like any other failure: it is tried again on the node, up to the threshold.
    "start-failure-is-fatal": "false",
    // 2 s instead of 20 s: with a witness an unseen peer cannot have quorum, so waiting longer only delays.
    "dc-deadtime": "2s",
    // The loss of a peer comes as several events; a plan made at the first one is thrown away a second later.
    "transition-delay": "150ms",
    // On a busy node the engine does one thing at a time (from a load of 1.6 per core on). That is when a pair fails over: checks of
    // what runs already would stand before the start of what does not. Processes that wait for disks count as load, so a database
    // soon has ten per core. The limit of two actions per core stays.
    "load-threshold": "10000%",
    // Failback windows and failure periods are looked at on these ticks.
    "cluster-recheck-interval": "60s",
  };
}
