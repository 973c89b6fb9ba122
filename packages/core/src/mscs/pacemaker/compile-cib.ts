/**
 * Compiles a pair's policy to a CIB model. The result is deterministic, so either node can write it. The
 * mapping is listed in docs/internals/pair-resources.md.
 */

import { isCloned } from "../resources/runs.ts";
import type { MscsPolicy } from "../types.ts";
import { alertId, alertScript, alertSpool } from "./alerts.ts";
import {
  type CibAlert,
  type CibModel,
  type CibPrimitive,
  gateConstraintId,
  resourceId,
} from "./cib-model.ts";
import { withWitnessArbiter } from "./compile-arbiter.ts";
import { compileClones, hasMembers } from "./compile-clone.ts";
import { fenceDevices, fenceLevels, fenceTimeoutS, selfFencingBans } from "./compile-fencing.ts";
import { gateOrders, withGates } from "./compile-gates.ts";
import { compileGateways } from "./compile-gateways.ts";
import { antiAffinities, compileGroup, type GroupOptions, orderingConstraints } from "./compile-group.ts";
import { compileLinks } from "./compile-links.ts";
import { groupLocations, primaryRules } from "./compile-primaries.ts";
import { failureBan, noTrials, type Trials, trialProperties } from "./trial.ts";

export { failsBackImmediately, possibleOwnersOf } from "./compile-group.ts";

/**
 * Higher than all location and anti-affinity scores combined, so a running group stays on its node (the MSCS
 * default, "prevent failback").
 */
const stickiness = 10_000;

/** Notifies the node's agent of every event immediately (alerts.ts). */
const alert: CibAlert = {
  id: alertId,
  path: alertScript,
  meta: { timeout: "5s", "timestamp-format": "%s.%06N" },
  recipients: [{ id: `${alertId}-spool`, value: alertSpool }],
};

/**
 * Both agents of a pair must compile a policy to the same model, down to the order of its keys, even if their
 * versions differ. Any change of the result therefore needs a new revision (docs/internals/decisions/0016).
 */
export const latestRevision = 3;

/** The cluster property that stores the revision. */
export const revisionProperty = "bulkhead-revision";

/** Throws on invalid dependencies, which the planner rejects first (R26). */
export function compileCib(policy: MscsPolicy, trials: Trials = noTrials): CibModel {
  return withWitnessArbiter(compileWithGates(policy, trials), policy);
}

function compileWithGates(policy: MscsPolicy, recorded: Trials): CibModel {
  const ids = policy.groups.flatMap((group) =>
    group.resources
      .filter((resource) => !isCloned(resource))
      .map(({ name }) => resourceId(group.name, name, policy.engine)),
  );
  const onTrial = ids.filter((id) => recorded.isolated.includes(id));
  const essential = ids.filter((id) => recorded.essential.includes(id));
  const model = compileBase(policy, { trials: { isolated: onTrial, essential } });
  // Without a threshold, an essential resource is never given up.
  const needsBan = ({ id, meta }: CibPrimitive) =>
    onTrial.includes(id) || (essential.includes(id) && "migration-threshold" in meta);
  const { clones = [] } = model;
  const gated = model.groups.map((group) => withGates(group, { policy, clones, onTrial }));
  const holders = gated.flatMap((item) => item.clones);
  return {
    ...model,
    groups: gated.map(({ group }) => group),
    orders: [...model.orders, ...gated.flatMap(({ group, gates }) => gateOrders(group.id, gates, policy))],
    ...(holders.length === 0
      ? {}
      : { clones: clones.map((clone) => holders.find(({ id }) => id === clone.id) ?? clone) }),
    gates: gated.flatMap(({ gates }) => gates),
    failureBans: model.groups.flatMap(({ members }) => members.filter(needsBan).map(failureBan)),
  };
}

/** The model without its gates, failure bans and arbiter. */
export function compileBase(policy: MscsPolicy, options: GroupOptions): CibModel {
  const { trials } = options;
  const target = { ...options, engine: policy.engine };
  const noted = { [revisionProperty]: String(latestRevision), ...trialProperties(trials) };
  const links = compileLinks(policy, trials);
  const gateways = policy.groups.flatMap((group) => compileGateways(group, policy.engine));
  const clones = [
    ...policy.groups.flatMap((group) => compileClones(group, policy.engine)),
    ...gateways.map(({ clone }) => clone),
  ];
  const rules = [
    ...policy.groups.flatMap((group) => primaryRules(group, policy.engine)),
    ...gateways.map(({ rule }) => rule),
  ];
  const groups = {
    groups: policy.groups.filter(hasMembers).map((group) => compileGroup(target, group, stickiness)),
    orders: [
      ...policy.groups.flatMap((group) => orderingConstraints(target, group)),
      ...links.orders,
      ...gateways.map(({ order }) => order),
    ],
    colocations: links.colocations,
    ...(clones.length === 0 ? {} : { clones }),
    ...(rules.length === 0 ? {} : { rules }),
  };
  const apart = antiAffinities(policy.groups).flatMap((item) => [item.resource, item.with]);
  const owners = policy.groups.flatMap((group) => groupLocations(group, policy, apart.includes(group.name)));
  // Bulkhead does not manage the cluster-wide settings of an adopted pair.
  if (policy.engine === "adopted")
    return {
      properties: noted,
      resourceDefaults: {},
      fencing: [],
      ...groups,
      locations: owners,
      alerts: [],
      ...(policy.keepSettings && { keepsSettings: true }),
    };
  const levels = fenceLevels(policy);
  return {
    properties: { ...clusterProperties(policy), ...noted },
    resourceDefaults: { "resource-stickiness": String(stickiness) },
    fencing: fenceDevices(policy),
    ...(levels.length === 0 ? {} : { fenceLevels: levels }),
    ...groups,
    locations: [...owners, ...selfFencingBans(policy)],
    alerts: [alert],
  };
}

/** Sorted IDs of everything that Bulkhead writes outside the attribute sets. */
export function ownedIds(model: CibModel): string[] {
  const { fencing, groups, locations, orders, colocations, alerts, gates = [], failureBans = [] } = model;
  const gateIds = gates.flatMap((gate) => [
    gate.primitive.id,
    gateConstraintId(gate),
    ...[gate.address, ...gate.after].map((member) => gateConstraintId(gate, member)),
  ]);
  return [...fencing, ...groups, ...locations, ...orders, ...colocations, ...failureBans, ...alerts]
    .map((item) => item.id)
    .concat(
      gateIds,
      [...(model.clones ?? []), ...(model.rules ?? []), ...(model.fenceLevels ?? [])].map(({ id }) => id),
    )
    .sort();
}

function clusterProperties(policy: MscsPolicy): Record<string, string> {
  const [enabled, timeout] = [String(policy.fencing !== null), `${fenceTimeoutS(policy)}s`];
  return {
    "stonith-enabled": enabled,
    "stonith-timeout": timeout,
    // Pacemaker 3.0.2 renamed these, and warns about the old names unless the new ones are set. Older
    // versions ignore them.
    "fencing-enabled": enabled,
    "fencing-timeout": timeout,
    "no-quorum-policy": "stop",
    // Treat a failed start like any other failure: retry on the same node, up to the threshold.
    "start-failure-is-fatal": "false",
    // The default is 20 s. With a witness, a missing peer cannot have quorum, so waiting longer gains
    // nothing.
    "dc-deadtime": "2s",
    // Losing a peer triggers several events. A transition computed after the first would be discarded a
    // second later.
    "transition-delay": "150ms",
    // Above a load of 1.6 per core, Pacemaker runs only one action at a time, so during a failover monitors
    // would delay starts. Processes waiting for disk I/O count as load, and a database easily reaches ten per
    // core. The limit of two actions per core still applies.
    "load-threshold": "10000%",
    // Failback windows and failure timeouts are evaluated at this interval.
    "cluster-recheck-interval": "60s",
  };
}
