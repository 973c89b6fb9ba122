/** The plan of a patch run: which machines, in which order, what happens to each, and what speaks against it. */

import { cureBy } from "../fixes/fix.ts";
import { createRefusal, formatList, type Refusal, type RefusalText, serviceList } from "../fleet/index.ts";
import { duration } from "../format/format.ts";
import { reindexText } from "../mscs/index.ts";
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
import { refuseChanged } from "./selection.ts";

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
    if (machine.standing !== "serving") return -1;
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
    const lasting =
      refuseChanged(request, machine) ?? refuseAgent(request, machine) ?? refuseOverlap(overlapping, machine);
    if (lasting) return [lasting];
    const unsafe = refuseTaking(fleet, machine, disruptionOf(request));
    // The fleet may have recovered by the time a scheduled run starts.
    return unsafe ? [{ ...unsafe, severity: startAt > now ? "warn" : "error" }] : [];
  });
  const invalid = invalidRequest({ ...request, endAt }, machines.length, now);
  return {
    request: {
      ...request,
      targets: machines.map(({ name }) => nodeTarget(name, fleet.clusters)),
      reviewed: machines.map(({ name, machineId, role, clusters }) => ({ name, machineId, role, clusters })),
      endAt,
    },
    work: workText(request),
    machines: plannedMachines(fleet, machines, request),
    refusals: invalid ? [createRefusal("B-patch-request", [], invalid)] : refusals,
  };
}

function invalidRequest(
  { startAt, endAt, update, script, reboot }: PatchPlan["request"],
  machines: number,
  now: number,
): RefusalText | null {
  const start = Math.max(startAt ?? now, now);
  const clock = `The controller's clock shows ${zonedTime(now, "UTC")}.`;
  const checks: [isInvalid: boolean, message: string, reason: string, cure: string][] = [
    [
      machines === 0,
      "There is no machine to patch",
      "No cluster or pair is deployed.",
      "Deploy a fleet file, or name a node.",
    ],
    [
      update === "manual" && (machines > 1 || startAt !== null),
      "Maintenance is for one machine, and starts now",
      "The work on the machine is left to you.",
      "Name a single node, and no start time.",
    ],
    [
      (update === "script") !== (script !== null),
      "The update and the script do not match",
      'The update "script" needs the name of a script, and other updates take none.',
      "Set both or neither.",
    ],
    [
      update === "none" && reboot === "never",
      "The run would do nothing",
      "It has neither an update nor a reboot.",
      "Choose at least one of them.",
    ],
    [
      startAt !== null && startAt < now - startSlackMs,
      "The start time has passed",
      clock,
      "Choose a later one.",
    ],
    [endAt <= start, "The end time is not after the start", clock, "Choose a later end time."],
    [
      start - now > horizonMs || endAt - start > horizonMs + 60_000,
      "The run is too far ahead or too long",
      "A run starts within 30 days, and lasts at most 30 days.",
      "Choose earlier times.",
    ],
  ];
  const [, message, reason = "", cure = ""] = checks.find(([isInvalid]) => isInvalid) ?? [];
  return message === undefined ? null : { message, reason, cure };
}

/** Maintenance uses only commands that every agent has. */
export function refuseAgent({ update }: PatchSettings, { name, canPatch }: Machine): Refusal | null {
  if (canPatch || update === "manual") return null;
  return createRefusal("B-patch-node", [["node", name]], {
    message: `The agent on ${name} is too old for patch runs`,
    reason: "Agents before 0.3 cannot update or reboot their machine.",
    ...cureBy("Update the agent first", { kind: "updateAgent", node: name }),
  });
}

function refuseOverlap(others: readonly OtherRun[], { name }: Machine): Refusal | null {
  const other = others.find(({ machines }) => machines.includes(name));
  if (!other) return null;
  return createRefusal("B-busy", [["node", name]], {
    message: `${name} is already part of ${other.label}`,
    reason: `That job may last until ${zonedTime(other.endAt, "UTC")}.`,
    cure: "Wait for it to finish, or cancel it: bulkhead jobs",
  });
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
    const own = keepalived !== null && isIdle ? null : effectText(fleet, machine, { groups, settings });
    return { name, role, clusters, effect: [own, keepalived].join(" ").trim() };
  });
}

function effectText(
  fleet: PatchFleet,
  machine: Machine,
  { groups, settings }: { groups: string[]; settings: PatchSettings },
): string {
  const { name, role, standing, clusters } = machine;
  if (role === null) return "It is in no cluster, so nothing is drained.";
  if (canDrain(machine) && ["out", "suspended", "draining"].includes(standing))
    return "It is already out of service, and stays so.";
  if (role === "wlbs")
    return `Its clients go to the other hosts. Connections still open after ${duration(settings.drainTimeoutS * 1000)} are closed.`;
  const pairs = clusters.length > 1 ? `the pairs ${formatList(clusters)} are` : "the pair is";
  const unprotected = `${pairs} not protected meanwhile.`;
  if (role === "witness") return `No group moves, but ${unprotected}`;
  const peer = pairsOf(fleet, machine)[0]?.nodes.find((node) => node.name !== name)?.name;
  if (groups.length === 0) return `No group moves, but ${unprotected}`;
  const move = groups.length > 1 ? "move" : "moves";
  const pooled = new Set(groups.flatMap((group) => fleet.pooledUsers?.(`${clusters[0]}/${group}`) ?? []));
  return [
    `${serviceList(clusters.join(), groups)} ${move} to ${peer}: open connections close, and new ones wait.`,
    ...(pooled.size > 0 ? [`The clients of ${formatList([...pooled])} stay connected to PgBouncer.`] : []),
    "The pair is not protected meanwhile.",
    ...lossesOf(fleet, machine, { groups }),
    ...(pairsOf(fleet, machine)[0]?.protection.awaitsUpgrade === name ? [reindexText(peer ?? "")] : []),
  ].join(" ");
}
