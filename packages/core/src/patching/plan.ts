/** The plan of a patch run: which machines, in which order, what happens to each, and what speaks against it. */

import {
  createRefusal,
  defineMessages,
  formatList,
  type Message,
  paragraph,
  type Refusal,
  type RefusalText,
  render,
  serviceList,
} from "../fleet/index.ts";
import { duration } from "../format/format.ts";
import { postgresResources, reindexText } from "../mscs/index.ts";
import { replicaAddresses } from "../mscs/resources/replica-address.ts";
import { canDrain, groupsOn, lossesOf, type Machine, type PatchFleet, pairsOf } from "./fleet.ts";
import { keepalivedEffect } from "./keepalived.ts";
import { disruptionOf, refuseTaking } from "./obstacles.ts";
import {
  defaultDurationMs,
  horizonMs,
  nodeTarget,
  type PatchRequest,
  type PatchSettings,
  scriptDirectory,
  zonedTime,
} from "./request.ts";
import { changeSince } from "./selection.ts";

interface PlannedMachine extends Pick<Machine, "name" | "role" | "clusters"> {
  /** What happens to the machine and its clients, as sentences. */
  effect: string;
}

export interface PatchPlan {
  /** The request with its machines as targets, and with an end time. Start the run with it. */
  request: PatchRequest & { endAt: number };
  /** What is done on each machine, as sentences. */
  work: string;
  /** In order. The order is decided again before each machine, because groups may move in the meantime. */
  machines: PlannedMachine[];
  /** An error keeps the run from starting. */
  refusals: Refusal[];
}

/** A run that has not finished, and the machines that it still has to do. */
export interface OtherRun {
  label: string;
  machines: readonly string[];
  startAt: number;
  endAt: number;
}

export interface PlanFacts {
  fleet: PatchFleet;
  machines: readonly Machine[];
  others: readonly OtherRun[];
  now: number;
}

const clockText = (now: number): string => `The controller's clock shows ${zonedTime(now, "UTC")}.`;

const say = defineMessages({
  "no-machine": () => ({
    message: "There is no machine to patch",
    reason: "No cluster or pair is deployed.",
    fix: "Deploy a fleet file, or name a node.",
  }),
  "wide-maintenance": () => ({
    message: "Maintenance is for one machine, and starts now",
    reason: "The work on the machine is left to you.",
    fix: "Name a single node, and no start time.",
  }),
  "script-mismatch": () => ({
    message: "The update and the script do not match",
    reason: 'The update "script" needs the name of a script, and other updates take none.',
    fix: "Set both or neither.",
  }),
  "no-work": () => ({
    message: "The run would do nothing",
    reason: "It has neither an update nor a reboot.",
    fix: "Choose at least one of them.",
  }),
  "start-passed": (now: number) => ({
    message: "The start time has passed",
    reason: clockText(now),
    fix: "Choose a later one.",
  }),
  "end-too-early": (now: number) => ({
    message: "The end time is not after the start",
    reason: clockText(now),
    fix: "Choose a later end time.",
  }),
  "too-far": () => ({
    message: "The run is too far ahead or too long",
    reason: "A run starts within 30 days, and lasts at most 30 days.",
    fix: "Choose earlier times.",
  }),
  stale: (node: string, change: Message) =>
    createRefusal("B-stale-plan", [["node", node]], {
      message: `${node} has changed since the plan was shown`,
      reason: render(change),
      fix: "Review a new plan.",
    }),
  busy: (node: string, other: OtherRun) =>
    createRefusal("B-busy", [["node", node]], {
      message: `${node} is already part of ${other.label}`,
      reason: `That job may last until ${zonedTime(other.endAt, "UTC")}.`,
      fix: "Wait for it to finish, or cancel it: bulkhead jobs",
    }),
  unassigned: () => "It is in no cluster, so nothing is drained.",
  "already-out": () => "It is already out of service, and stays so.",
  "host-drains": (timeoutS: number) =>
    `Its clients go to the other hosts. Connections still open after ${duration(timeoutS * 1000)} are closed.`,
  "nothing-moves": (pairs: string[]) =>
    `No group moves, but ${pairs.length > 1 ? `the pairs ${formatList(pairs)} are` : "the pair is"} not protected meanwhile.`,
  "groups-move": (pair: string, groups: string[], peer: string) =>
    `${serviceList(pair, groups)} ${groups.length > 1 ? "move" : "moves"} to ${peer}: open connections close, and new ones wait.`,
  "replica-offline": (pair: string, groups: string[]) =>
    `${serviceList(pair, groups)} ${groups.length > 1 ? "are" : "is"} offline until the replica is back.`,
  pooled: (services: string[]) =>
    `The clients of ${formatList(services)} stay connected to PgBouncer, unless it is in session mode.`,
  unprotected: () => "The pair is not protected meanwhile.",
  reindex: (node: string, isReplicated: boolean) => reindexText(node, isReplicated),
});

/** Clocks differ, and an admin needs time to read the plan. */
const startSlackMs = 5 * 60_000;

/**
 * Machines without data go first, so that a bad update is found where it costs least. Within a cluster, a machine that serves nobody goes
 * first. So does the node of a pair with fewer groups: its groups move twice, and the other node's only once.
 */
export function patchOrder(fleet: PatchFleet, machines: readonly Machine[]): Machine[] {
  const tier = ({ role }: Machine): number => [null, "wlbs", "mscs", "witness"].indexOf(role);
  const load = (machine: Machine): number => {
    if (machine.keepalived.some(({ isHeld }) => isHeld)) return Number.MAX_SAFE_INTEGER;
    if (machine.standing !== "serving" || machine.isBehind) return -1;
    if (machine.role === "mscs") return groupsOn(fleet, machine).length;
    return Object.keys(machine.defects).length > 0 ? 0 : 1;
  };
  const byName = new Intl.Collator("en", { numeric: true }).compare;
  return machines.toSorted(
    (a, b) =>
      tier(a) - tier(b) ||
      byName(a.clusters[0] ?? "", b.clusters[0] ?? "") ||
      load(a) - load(b) ||
      byName(a.name, b.name),
  );
}

export function planPatch(request: PatchRequest, facts: PlanFacts): PatchPlan {
  const { fleet, others, now } = facts;
  const machines = patchOrder(fleet, facts.machines);
  const startAt = Math.max(request.startAt ?? now, now);
  const endAt = request.endAt ?? Math.ceil((startAt + defaultDurationMs(machines.length)) / 60_000) * 60_000;
  const overlapping = others.filter((run) => run.startAt < endAt && startAt < run.endAt);
  const refusals = machines.flatMap((machine): Refusal[] => {
    const reviewed = request.reviewed?.find(({ name }) => name === machine.name);
    const change = reviewed && changeSince(reviewed, machine);
    if (change) return [render(say("stale", machine.name, change))];
    const other = overlapping.find((run) => run.machines.includes(machine.name));
    if (other) return [render(say("busy", machine.name, other))];
    const unsafe = refuseTaking(fleet, machine, disruptionOf(request));
    // The fleet may have recovered by the time a scheduled run starts.
    return unsafe ? [{ ...unsafe, severity: startAt > now ? "warn" : "error" }] : [];
  });
  const mistake = invalidRequest({ ...request, endAt }, machines.length, now);
  return {
    request: {
      ...request,
      targets: machines.map(({ name }) => nodeTarget(name, fleet.clusters)),
      reviewed: machines.map(({ name, machineId, role, clusters }) => ({ name, machineId, role, clusters })),
      endAt,
    },
    work: workText(request),
    machines: plannedMachines(fleet, machines, request),
    refusals: mistake ? [createRefusal("B-patch-request", [], render(mistake))] : refusals,
  };
}

function invalidRequest(
  { startAt, endAt, update, script, reboot }: PatchPlan["request"],
  machines: number,
  now: number,
): Message<RefusalText> | null {
  const start = Math.max(startAt ?? now, now);
  if (machines === 0) return say("no-machine");
  if (update === "manual" && (machines > 1 || startAt !== null)) return say("wide-maintenance");
  if ((update === "script") !== (script !== null)) return say("script-mismatch");
  if (update === "none" && reboot === "never") return say("no-work");
  if (startAt !== null && startAt < now - startSlackMs) return say("start-passed", now);
  if (endAt <= start) return say("end-too-early", now);
  return start - now > horizonMs || endAt - start > horizonMs + 60_000 ? say("too-far") : null;
}

export function workText({ update, script, reboot }: PatchSettings): string {
  if (update === "manual") return "The machine raises no alerts, and waits until you finish the maintenance.";
  const updates = {
    packages: "Upgrade all packages",
    script: `Run ${scriptDirectory}/${script}`,
    none: "Install nothing",
  };
  const reboots = { "if-needed": "and reboot if needed", always: "and reboot", never: "and do not reboot" };
  return `${updates[update]}, ${reboots[reboot]}.`;
}

function plannedMachines(fleet: PatchFleet, order: Machine[], settings: PatchSettings): PlannedMachine[] {
  return order.map((machine, index) => {
    const { name, role, clusters } = machine;
    // A pair's second node also hands back the groups that it took over from the first.
    const first = order
      .slice(0, index)
      .filter((other) => role === "mscs" && machine.peers.includes(other.name));
    const groups = [...first, machine].flatMap((node) => groupsOn(fleet, node));
    const keepalived = keepalivedEffect(fleet, machine);
    const isIdle = role === null || (role === "wlbs" && machine.standing !== "serving");
    const own = keepalived !== null && isIdle ? null : effectOf(fleet, machine, { groups, settings });
    return { name, role, clusters, effect: render(paragraph(own, keepalived)) };
  });
}

function effectOf(
  fleet: PatchFleet,
  machine: Machine,
  { groups: running, settings }: { groups: string[]; settings: PatchSettings },
): Message {
  const { name, role, standing, clusters } = machine;
  if (role === null) return say("unassigned");
  if (canDrain(machine) && ["out", "suspended", "draining"].includes(standing)) return say("already-out");
  if (role === "wlbs") return say("host-drains", settings.drainTimeoutS);
  const [pair] = pairsOf(fleet, machine);
  const idle = pair && role === "mscs" ? replicaAddresses(pair) : [];
  const offline = idle.length > 0 && say("replica-offline", clusters.join(), idle);
  const groups = running.filter((group) => !idle.includes(group));
  if (role === "witness" || groups.length === 0) return paragraph(say("nothing-moves", clusters), offline);
  const peer = pair?.nodes.find((node) => node.name !== name)?.name ?? "";
  const pooled = new Set(groups.flatMap((group) => fleet.pooledUsers?.(`${clusters[0]}/${group}`) ?? []));
  return paragraph(
    say("groups-move", clusters.join(), groups, peer),
    pooled.size > 0 && say("pooled", [...pooled]),
    offline,
    say("unprotected"),
    ...lossesOf(fleet, machine, { groups }),
    pair?.protection.awaitsUpgrade === name &&
      say(
        "reindex",
        peer,
        postgresResources(pair).every(({ resource }) => resource.type === "replicatedPostgresql"),
      ),
  );
}
