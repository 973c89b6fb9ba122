/** One evaluation of a machine in a patch run: its inputs, and the questions and answers that all phases share. */

import type { Depth } from "../evidence/index.ts";
import { getOwn } from "../fleet/records.ts";
import { isServed, serviceSentence } from "../services/index.ts";
import { type Fault, faultsOf } from "./faults.ts";
import { canDrain, type Machine, type PatchFleet, pairsOf, returnCommand } from "./fleet.ts";
import { keepalivedObstacle } from "./keepalived.ts";
import { disruptionOf, refuseTaking, voteHazard } from "./obstacles.ts";
import type { Action, Decision, Phase, Progress, Streak, Watch } from "./progress.ts";
import type { PatchSettings } from "./request.ts";

export interface TurnInput {
  /** Limited to the clusters that the user who started the run can see. */
  fleet: PatchFleet;
  machine: Machine;
  settings: PatchSettings;
  /** The clusters of the run. Messages name no others, because a limited role may read them. */
  clusters: readonly string[];
  /** The faults that the fleet had before this machine; null for the first one. */
  known: readonly string[] | null;
  watch: Watch;
  now: number;
  /** When this controller began to work on the machine. */
  watchedSince: number;
  /** The run is paused, canceled or past its end time. */
  isHeld: boolean;
  isCanceled: boolean;
  /** The admin has finished the maintenance. */
  isFinished: boolean;
}

/** After the controller starts, agents need this long to reconnect. A fence device is checked as often. */
export const reconnectMs = 60_000;
/** A fault that harms no client must last this long to halt the run. An agent restart takes less. */
export const graceMs = 30_000;
/** The two nodes of a pair can report a planned move in either order. */
export const outageMs = 2_000;
const retryMs = 5_000;
const stoppingActions: readonly Action[] = [
  "wlbs.drainstop",
  "wlbs.suspend",
  "mscs.pause",
  "drill.fence",
  "drill.crash",
];

export class Turn {
  readonly input: TurnInput;
  /** The streaks for the next turn. A condition that is not asked about starts over. */
  readonly streaks: Record<string, Streak> = {};
  /** The observation that this turn is missing. */
  wanted: Depth | null = null;
  outage: string | null;

  constructor(input: TurnInput) {
    this.input = input;
    this.outage = input.watch.outage;
  }

  /** Whether the condition has been true without a break since before the last confirmed observation. Asks for one if not. */
  isConfirmed(name: string, isTrue: boolean, depth: Depth): boolean {
    if (!this.hasHeld(name, isTrue, 0)) return false;
    const { observation } = this.input.watch;
    const isEnough = observation?.missing === null && (depth === "state" || observation.depth === depth);
    if (isEnough && observation.since >= (this.streaks[name]?.since ?? 0)) return true;
    this.wanted = depth;
    return false;
  }

  /** Why the last observation does not count. */
  get unconfirmed(): string | null {
    const missing = this.input.watch.observation?.missing;
    return missing ? `Unconfirmed: ${missing} has not reported its current state.` : null;
  }

  /** Whether the condition has been true for this long without a break. */
  hasHeld(name: string, isTrue: boolean, forMs: number): boolean {
    return this.firstText(name, isTrue ? "" : null, forMs) !== null;
  }

  /** The first of the condition's texts, once it has had one for this long without a break. */
  firstText(name: string, text: string | null, forMs: number): string | null {
    if (text === null) return null;
    const { watch, now } = this.input;
    const streak = getOwn(watch.streaks, name) ?? { since: now, text };
    this.streaks[name] = streak;
    return now - streak.since >= forMs ? streak.text : null;
  }

  isOverdue({ since }: Progress, limitMs: number): boolean {
    const { now, watchedSince } = this.input;
    const isResumed = watchedSince > since;
    return now >= since + limitMs && (!isResumed || now >= watchedSince + reconnectMs);
  }

  /** Null once the node has accepted the action. Until then, sends it every few seconds. */
  send(action: Action): Decision | null {
    const { machine } = this.input;
    const next = this.sendToPair(action);
    if (next === null) return null;
    if (!machine.isReporting) return blocked(`${machine.name} is not reporting.`);
    const unsafe = stoppingActions.includes(action) ? this.#refuseStopping() : null;
    return unsafe === null ? next : blocked(unsafe);
  }

  /** Like `send`, but without its checks, for a command that another node can carry out. */
  sendToPair(action: Action, group?: string): Decision | null {
    const { watch, now } = this.input;
    const reply = watch.reply?.action === action && watch.reply.group === group ? watch.reply : null;
    if (reply?.outcome === "accepted") return null;
    return reply && now - reply.at < retryMs
      ? blocked(reply.message)
      : { kind: "send", action, ...(group && { group }) };
  }

  /** The safety check again, because a retry, a restart or a restore can come long after the first one. */
  #refuseStopping(): string | null {
    const { fleet, machine, settings } = this.input;
    const taken = new Map([...fleet.taken].filter(([name]) => name !== machine.name));
    const refusal =
      machine.standing === "serving"
        ? refuseTaking({ ...fleet, taken }, machine, disruptionOf(settings))
        : null;
    return refusal && `${refusal.message}. ${refusal.reason}`;
  }

  /** The node's reason, if it has refused the last action for good. */
  get refusal(): string | null {
    const { reply } = this.input.watch;
    return reply?.outcome === "refused" ? reply.message : null;
  }

  /** Why the last action has not been accepted, with a leading space. */
  get lastFailure(): string {
    const { reply } = this.input.watch;
    return reply && reply.outcome !== "accepted" ? ` ${reply.message}` : "";
  }

  newFaults(known: readonly string[]): Fault[] {
    const { fleet, clusters } = this.input;
    const elsewhere = "A service outside this run has a new problem. See bulkhead status.";
    return faultsOf(fleet)
      .filter(({ key }) => !known.includes(key))
      .sort((a, b) => Number(clusters.includes(b.cluster)) - Number(clusters.includes(a.cluster)))
      .map((fault) => (clusters.includes(fault.cluster) ? fault : { ...fault, text: elsewhere }));
  }

  /** A service that served its clients before, and is not known to do so now. */
  unserved({ served }: Progress): string | null {
    const services = this.input.fleet.services.filter(({ id }) => served.includes(id));
    const service = services.find((each) => !isServed(each));
    const unchecked = services.find(({ outside }) => outside?.state === "pending");
    if (!service) return unchecked ? `Checking ${unchecked.id} from outside.` : null;
    const isMoving = service.cause === "transition" && service.isPlanned;
    return isMoving ? `${service.id} is moving.` : serviceSentence(service);
  }

  /** Why it is not safe to change or reboot the drained machine now. */
  hazard({ known }: Progress): string | null {
    const { fleet, machine } = this.input;
    const votes = pairsOf(fleet, machine).flatMap((pair) => voteHazard(pair, machine.name) ?? []);
    const last = keepalivedObstacle(fleet, machine);
    return this.newFaults(known)[0]?.text ?? votes[0] ?? (last && `${last.message}. ${last.reason}`);
  }

  /** Stays in the phase. */
  note<P extends Progress>(progress: P, change: Partial<NoInfer<P>>): Decision {
    return { kind: "store", progress: { ...progress, ...change } };
  }

  enter<P extends Progress>(progress: P, phase: Phase, change: Partial<NoInfer<P>> = {}): Decision {
    const since = this.input.now;
    return { kind: "store", progress: { ...progress, phase, since, isUnderway: false, ...change } };
  }

  /** Stops without returning the machine to service. */
  leave(progress: Progress, why: string, state: "failed" | "canceled" = "failed"): Decision {
    const { machine } = this.input;
    const isLeftOut = canDrain(machine) && progress.before === "serving" && machine.standing !== "serving";
    const message = [...progress.notes, why, ...(isLeftOut ? [leftOutText(machine)] : [])].join(" ");
    return { kind: "end", state, message, isLeftOut };
  }
}

export function leftOutText(machine: Pick<Machine, "role" | "clusters" | "name">): string {
  return `${machine.name} stays out of service. When it is ready, run ${returnCommand(machine)}.`;
}

export const waiting = (text: string): Decision => ({ kind: "wait", text, isBlocked: false });
export const blocked = (text: string): Decision => ({ kind: "wait", text, isBlocked: true });
