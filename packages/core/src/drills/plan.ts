/** The preview of a drill: its steps, the expected interruptions, its risks, and what speaks against it. */

import { type Message, messageKey, paragraph, type Refusal, render } from "../fleet/index.ts";
import {
  type FailoverRecord,
  fenceDevicesOf,
  fenceParameters,
  isFabricAgent,
  lacksFencing,
  type MscsPolicy,
  needsUnfencing,
  pairTimeLimits,
} from "../mscs/index.ts";
import { canDrain, groupsOn, lossesOf, type Machine } from "../patching/fleet.ts";
import { type PlanFacts, patchOrder, planPatch } from "../patching/plan.ts";
import { defaultSettings, type PatchRequest } from "../patching/request.ts";
import { isServed, serviceId } from "../services/index.ts";
import type { WlbsPolicy } from "../wlbs/index.ts";
import { say } from "./plan-messages.ts";
import { refuseDrill, withoutFailedTests } from "./preconditions.ts";
import { type DrillStep, drillAction } from "./report.ts";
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
  const unhealthy = steps.flatMap(({ machine, isHard }) => refuseDrill(fleet, machine, isHard) ?? []);
  const distinct = new Map(unhealthy.map((refusal) => [messageKey(refusal), refusal]));
  const refusals = [
    // The safety check would repeat the same fault for each machine.
    ...run.refusals.filter(
      ({ rule }) => rule !== "B-patch-node" && (rule !== "B-patch-unsafe" || unhealthy.length === 0),
    ),
    ...facts.pairs.flatMap(({ policy, wiring }) => wiring.refusal ?? refuseFencing(policy).map(render)),
    ...[...distinct.values()].map((refusal): Refusal => ({ ...render(refusal), severity })),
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
      effect: render(
        machine.role === "wlbs"
          ? hostEffect(machine, { ...request, isHard }, facts)
          : nodeEffect(machine, isHard, facts),
      ),
    })),
    risks: risksOf(request, machines, facts).map(render),
    refusals: machines.length === 0 ? [render(say("no-machine"))] : refusals,
  };
}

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

function refuseFencing({ cluster, fencing, nodes }: MscsPolicy): Message<Refusal>[] {
  const lasting = fenceDevicesOf(fencing).find(
    (device) =>
      isFabricAgent(device.agent) ||
      needsUnfencing(device.agent) ||
      nodes.some(({ node }) => fenceParameters(device, node)["pcmk_reboot_action"] === "off"),
  );
  return lasting ? [say("lasting-fence", cluster, lasting.agent)] : [];
}

function hostEffect(machine: Machine, { isHard, drainTimeoutS }: DrillRequest, { clusters }: Facts): Message {
  const policy = clusters.find(({ cluster }) => machine.clusters.includes(cluster));
  if (!isHard || !policy) return say("host-drains", drainTimeoutS);
  return say("host-crashes", policy.heartbeat.periodMs * policy.heartbeat.tolerance);
}

function nodeEffect(machine: Machine, isHard: boolean, { fleet, pairs }: Facts): Message {
  const groups = groupsOn(fleet, machine);
  if (groups.length === 0) return say("no-groups");
  const pair = pairs.find(({ policy }) => machine.clusters.includes(policy.cluster));
  const causes = isHard ? ["node-lost", "node-fenced"] : ["move", "pause", "failback"];
  const lengths = groups.flatMap((name) => {
    const last = pair?.failovers.find(
      ({ group, cause, outcome }) => group === name && outcome === "online" && causes.includes(cause),
    );
    return last?.outage?.ms ?? [];
  });
  const lastMs = lengths.length === groups.length ? Math.max(...lengths) : null;
  const ids = groups.map((group) => serviceId(machine.clusters.join(), group));
  const users = fleet.services.filter(({ uses }) => uses?.some((id) => ids.includes(id))).map(({ id }) => id);
  return paragraph(
    isHard ? say("groups-fail", ids, lastMs, pair?.policy.tokenMs ?? 0) : say("groups-move", ids, lastMs),
    users.length > 0 && say("affects", users),
    ...lossesOf(fleet, machine, { groups, isFailover: isHard }),
  );
}

function risksOf({ isHard }: DrillRequest, machines: readonly Machine[], { fleet, pairs }: Facts): Message[] {
  const clusters = new Set(machines.flatMap((machine) => machine.clusters));
  const unconfirmed = pairs.flatMap(({ policy, wiring }) =>
    wiring.isConfirmed || wiring.refusal ? [] : policy.cluster,
  );
  const tokenMs = Math.max(0, ...pairs.map(({ policy }) => policy.tokenMs));
  const isUnfenced = pairs.some(({ policy }) => lacksFencing(policy));
  const unchecked = fleet.services
    .filter((service) => clusters.has(service.cluster) && isServed(service) && !service.isWorker)
    .filter(({ outside }) => outside?.state !== "passing" && outside?.state !== "pending")
    .map(({ id }) => id);
  return [
    pairs.length > 0 && say("resets", isUnfenced),
    unconfirmed.length > 0 && say("wiring-unconfirmed", unconfirmed),
    isHard && say("outage-counts", pairTimeLimits(tokenMs).drillFailover),
    unchecked.length > 0 && say("unmeasured", unchecked),
  ].flatMap((risk) => risk || []);
}
