/** The preview of a drill: its steps, the expected interruptions, its risks, and what speaks against it. */

import { cureBy } from "../fixes/fix.ts";
import { formatList, type Refusal } from "../fleet/index.ts";
import { duration } from "../format/format.ts";
import {
  type FailoverRecord,
  fenceDevicesOf,
  fenceParameters,
  isFabricAgent,
  lacksFencing,
  type MscsPolicy,
  needsUnfencing,
} from "../mscs/index.ts";
import { canDrain, groupsOn, type Machine } from "../patching/fleet.ts";
import { lossesOf } from "../patching/index.ts";
import { type PlanFacts, patchOrder, planPatch } from "../patching/plan.ts";
import { defaultSettings, type PatchRequest } from "../patching/request.ts";
import { isServed, serviceId } from "../services/index.ts";
import type { WlbsPolicy } from "../wlbs/index.ts";
import { notReady, refuseDrill, withoutFailedTests } from "./preconditions.ts";
import { type DrillStep, drillAction } from "./report.ts";
import { failoverLimitMs } from "./reset.ts";
import { secondsText } from "./text.ts";
import type { WiringVerdict } from "./wiring.ts";

export interface DrillRequest extends Omit<PatchRequest, "update" | "script" | "reboot" | "updateTimeoutS"> {
  /** Also fails one serving machine of each cluster and pair without warning. */
  isHard: boolean;
}

export interface DrillPlan {
  /** The request with its machines as targets, and with an end time. Start the drill with it. */
  request: DrillRequest & { endAt: number };
  /** In order. `effect` says what clients should notice. */
  steps: (DrillStep & { isHard: boolean; effect: string })[];
  /** Possible harm, and gaps in the measurement. */
  risks: string[];
  /** An error keeps the drill from starting. */
  refusals: Refusal[];
}

/** `outage` is from the service's history. */
type Failover = Pick<FailoverRecord, "group" | "cause" | "outcome"> & { outage?: { ms: number } };

interface Facts extends PlanFacts {
  clusters: readonly WlbsPolicy[];
  /** Only those in the drill. `failovers` is newest first. */
  pairs: readonly { policy: MscsPolicy; wiring: WiringVerdict; failovers: readonly Failover[] }[];
  /** The nodes whose agents cannot take part. */
  outdated: readonly string[];
}

/** The patch run whose steps, checks and schedule a drill uses. */
export function asPatchRequest({ isHard: _isHard, ...request }: DrillRequest): PatchRequest {
  return { ...defaultSettings, ...request, update: "none", reboot: "always" };
}

export function planDrill(request: DrillRequest, facts: Facts): DrillPlan {
  const fleet = withoutFailedTests(facts.fleet);
  const machines = patchOrder(fleet, facts.machines.filter(canDrain));
  const run = planPatch(asPatchRequest(request), { ...facts, fleet, machines });
  const steps = [
    ...machines.map((machine) => ({ machine, isHard: false })),
    // Last, so that a serving node is fenced only by a device that has just passed.
    ...(request.isHard ? busiest(machines, facts) : []).map((machine) => ({ machine, isHard: true })),
  ];
  const severity = (request.startAt ?? 0) > facts.now ? "warn" : "error";
  const unhealthy = steps
    .flatMap(({ machine, isHard }) => refuseDrill(fleet, machine, isHard) ?? [])
    .map((refusal): Refusal => ({ ...refusal, severity }));
  const refusals = [
    // The safety check would repeat the same fault for each machine.
    ...run.refusals.filter(
      ({ rule }) => rule !== "B-patch-node" && (rule !== "B-patch-unsafe" || unhealthy.length === 0),
    ),
    ...facts.outdated.map((name) =>
      notReady(name, "Its agent is too old.", cureBy("Update it", { kind: "updateAgent", node: name })),
    ),
    ...facts.pairs.flatMap(({ policy, wiring }) => wiring.refusal ?? refuseFencing(policy) ?? []),
    ...new Map(unhealthy.map((refusal) => [refusal.message, refusal])).values(),
  ];
  const { targets, reviewed, endAt } = run.request;
  const unfenced = facts.pairs.flatMap(({ policy }) => (lacksFencing(policy) ? [policy.cluster] : []));
  return {
    request: { ...request, targets, reviewed, endAt },
    steps: steps.map(({ machine, isHard }) => ({
      node: machine.name,
      cluster: machine.clusters.join(),
      action: drillAction(machine.role, isHard, unfenced.includes(machine.clusters.join())),
      isHard,
      effect:
        machine.role === "wlbs"
          ? hostEffect(machine, { ...request, isHard }, facts)
          : [
              nodeEffect(machine, isHard, facts),
              ...lossesOf(fleet, machine, { groups: groupsOn(fleet, machine), isFailover: isHard }),
            ].join(" "),
    })),
    risks: risksOf(request, machines, facts),
    refusals: machines.length === 0 ? [nothingToDrill] : refusals,
  };
}

const nothingToDrill: Refusal = {
  rule: "B-patch-request",
  severity: "error",
  objects: [],
  message: "There is no machine to drill",
  reason: "A drill takes front hosts and the nodes of pairs, but no witnesses or spare nodes.",
  cure: "Name a deployed cluster or pair.",
};

/** The worst machine to lose in each cluster: the node with the most groups, or the default host. */
function busiest(machines: readonly Machine[], { fleet, clusters }: Facts): Machine[] {
  const hostIds = new Map(clusters.flatMap(({ hosts }) => hosts.map(({ node, hostId }) => [node, hostId])));
  const load = (machine: Machine): number =>
    groupsOn(fleet, machine).length - (hostIds.get(machine.name) ?? 0);
  const ranked = machines
    .filter((machine) => load(machine) !== 0)
    .toReversed()
    .toSorted((a, b) => load(a) - load(b));
  return [...new Map(ranked.map((machine) => [machine.clusters[0], machine])).values()];
}

function refuseFencing({ cluster, fencing, nodes }: MscsPolicy): Refusal | null {
  const lasting = fenceDevicesOf(fencing).find(
    (device) =>
      isFabricAgent(device.agent) ||
      needsUnfencing(device.agent) ||
      nodes.some(({ node }) => fenceParameters(device, node)["pcmk_reboot_action"] === "off"),
  );
  if (!lasting) return null;
  const reason = `${lasting.agent} leaves a node off or cut off, and the drill could not bring it back.`;
  return notReady(
    cluster,
    reason,
    "Use fencing that reboots the node, or name only other clusters and pairs.",
  );
}

function hostEffect(machine: Machine, { isHard, drainTimeoutS }: DrillRequest, { clusters }: Facts): string {
  const policy = clusters.find(({ cluster }) => machine.clusters.includes(cluster));
  if (!isHard || !policy)
    return `No interruption. Connections still open after ${duration(drainTimeoutS * 1000)} are closed.`;
  const { periodMs, tolerance } = policy.heartbeat;
  return `Its connections break, and new ones wait about ${secondsText(periodMs * tolerance)}.`;
}

function nodeEffect(machine: Machine, isHard: boolean, { fleet, pairs }: Facts): string {
  const groups = groupsOn(fleet, machine);
  if (groups.length === 0) return "No interruption, because it runs no group.";
  const pair = pairs.find(({ policy }) => machine.clusters.includes(policy.cluster));
  const causes = isHard ? ["node-lost", "node-fenced"] : ["move", "pause", "failback"];
  const lengths = groups.flatMap((name) => {
    const last = pair?.failovers.find(
      ({ group, cause, outcome }) => group === name && outcome === "online" && causes.includes(cause),
    );
    return last?.outage?.ms ?? [];
  });
  const estimate = isHard
    ? `at least ${duration(pair?.policy.tokenMs ?? 0)}`
    : "the restart, usually seconds";
  const length = lengths.length === groups.length ? `about ${duration(Math.max(...lengths))}` : estimate;
  const ids = groups.map((group) => serviceId(machine.clusters.join(), group));
  const users = fleet.services.filter(({ uses }) => uses?.some((id) => ids.includes(id))).map(({ id }) => id);
  const effect = isHard
    ? `Clients of ${formatList(ids)} fail for ${length}, and wait during the move back.`
    : `${formatList(ids)} ${groups.length > 1 ? "move" : "moves"} away and back. Each time, clients reconnect and wait for ${length}.`;
  return users.length === 0 ? effect : `${effect} This affects ${formatList(users)}.`;
}

function risksOf({ isHard }: DrillRequest, machines: readonly Machine[], { fleet, pairs }: Facts): string[] {
  const clusters = new Set(machines.flatMap((machine) => machine.clusters));
  const names = (list: Facts["pairs"]): string => formatList(list.map(({ policy }) => policy.cluster));
  const unconfirmed = names(pairs.filter(({ wiring }) => !wiring.isConfirmed && !wiring.refusal));
  const unchecked = fleet.services
    .filter((service) => clusters.has(service.cluster) && isServed(service))
    .filter(({ outside }) => outside?.state !== "passing" && outside?.state !== "pending")
    .map(({ id }) => id);
  return [
    pairs.length > 0 &&
      `${pairs.some(({ policy }) => lacksFencing(policy)) ? "The drill" : "Fencing"} resets a node, with everything else that runs on it. Its pair has no standby until it is back.`,
    unconfirmed &&
      `The fence devices of ${unconfirmed} cannot confirm which machine they switch. If their plugs or addresses are swapped, the drill resets the serving node, and clients fail until a node is back.`,
    isHard &&
      `The outage of a hard step counts against availability, and alerts only after ${duration(failoverLimitMs)}.`,
    unchecked.length > 0 &&
      `Interruptions of ${formatList(unchecked)} are not measured, for lack of an outside check.`,
  ].flatMap((risk) => risk || []);
}
