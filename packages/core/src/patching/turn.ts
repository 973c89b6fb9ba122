/** One evaluation of a machine in a patch run: its inputs, and the questions and answers that all phases share. */

import type { Depth } from "../evidence/index.ts";
import { getOwn, type Message, paragraph, render, verbatim } from "../fleet/index.ts";
import { isServed } from "../services/index.ts";
import { type Fault, faultsOf } from "./faults.ts";
import { canDrain, type Machine, type PatchFleet, pairsOf } from "./fleet.ts";
import { keepalivedObstacle } from "./keepalived.ts";
import { say } from "./messages.ts";
import { disruptionOf, obstacleTo, voteHazard } from "./obstacles.ts";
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
  /** A release's undo follows if the machine is changed and then fails. */
  isUndoable?: boolean;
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

/** `notes` are added to the stored ones, and an earlier halt is kept. */
type Change<P> = Partial<Omit<P, "halt" | "notes">> & { halt?: Message | null; notes?: Message[] };
type Wait = Extract<Decision, { kind: "wait" }>;
type End = Extract<Decision, { kind: "end" }>;

export class Turn {
  readonly input: TurnInput;
  /** The streaks for the next turn. A condition that is not asked about starts over. */
  readonly streaks: Record<string, Streak> = {};
  /** The observation that this turn is missing. */
  wanted: Depth | null = null;
  outage: Message | null;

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
  get unconfirmed(): Message | null {
    const missing = this.input.watch.observation?.missing;
    return missing ? say("unconfirmed", missing) : null;
  }

  /** Whether the condition has been true for this long without a break. */
  hasHeld(name: string, isTrue: boolean, forMs: number): boolean {
    return isTrue && this.input.now - this.#streak(name).since >= forMs;
  }

  /** Makes a wait end just when the condition will have held for this long, if that is within the usual second. */
  pauseUntilHeld(name: string, forMs: number): Pick<Wait, "pauseMs"> {
    const leftMs = this.#streak(name).since + forMs - this.input.now;
    return leftMs > 0 && leftMs < 1_000 ? { pauseMs: leftMs } : {};
  }

  /** The first of the condition's texts, once it has had one for this long without a break. */
  firstText(name: string, text: Message | null, forMs: number): Message | null {
    const streak = text && this.#streak(name, text);
    return streak && this.input.now - streak.since >= forMs ? (streak.text ?? text) : null;
  }

  #streak(name: string, text?: Message): Streak {
    return (this.streaks[name] = getOwn(this.input.watch.streaks, name) ?? { since: this.input.now, text });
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
    if (!machine.isReporting) return blocked(say("silent", machine.name));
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
  #refuseStopping(): Message | null {
    const { fleet, machine, settings } = this.input;
    if (machine.standing !== "serving") return null;
    const taken = new Map([...fleet.taken].filter(([name]) => name !== machine.name));
    const obstacle = obstacleTo({ ...fleet, taken }, machine, disruptionOf(settings));
    return obstacle && say("unsafe", obstacle);
  }

  /** The node's reason, if it has refused the last action for good. */
  get refusal(): Message | null {
    const { reply } = this.input.watch;
    return reply?.outcome === "refused" ? reply.message : null;
  }

  /** Why the last action has not been accepted. */
  get lastFailure(): Message | null {
    const { reply } = this.input.watch;
    return reply && reply.outcome !== "accepted" ? reply.message : null;
  }

  newFaults(known: readonly string[]): Fault[] {
    const { fleet, clusters } = this.input;
    return faultsOf(fleet)
      .filter(({ key }) => !known.includes(key))
      .sort((a, b) => Number(clusters.includes(b.cluster)) - Number(clusters.includes(a.cluster)))
      .map((fault) =>
        clusters.includes(fault.cluster) ? fault : { ...fault, text: say("fault-elsewhere") },
      );
  }

  /** A service that served its clients before, and is not known to do so now. */
  unserved({ served }: Progress): Message | null {
    const services = this.input.fleet.services.filter(({ id }) => served.includes(id));
    const service = services.find((each) => !isServed(each));
    const unchecked = services.find(({ outside }) => outside?.state === "pending");
    if (!service) return unchecked ? say("checking-outside", unchecked.id) : null;
    const isMoving = service.cause === "transition" && service.isPlanned;
    return isMoving ? say("moving", service.id) : say("service", service);
  }

  /** Why it is not safe to change or reboot the drained machine now. */
  hazard({ known }: Progress): Message | null {
    const { fleet, machine } = this.input;
    const votes = pairsOf(fleet, machine).flatMap((pair) => voteHazard(pair, machine.name) ?? []);
    const last = keepalivedObstacle(fleet, machine);
    return this.newFaults(known)[0]?.text ?? votes[0] ?? (last && say("unsafe", last));
  }

  /** Stays in the phase. Stored progress has sentences, so its messages are rendered here. */
  note<P extends Progress>(
    progress: P,
    { halt = null, notes = [], ...change }: Change<NoInfer<P>>,
  ): Decision {
    const next = { ...progress, ...change, notes: [...progress.notes, ...notes.map(render)] };
    return { kind: "store", progress: { ...next, halt: progress.halt ?? (halt && render(halt)) } };
  }

  enter<P extends Progress>(progress: P, phase: Phase, change: Change<NoInfer<P>> = {}): Decision {
    return this.note<P>({ ...progress, phase, since: this.input.now, isUnderway: false }, change);
  }

  /** Stops without returning the machine to service. */
  leave(progress: Progress, why: Message, state: "failed" | "canceled" | "skipped" = "failed"): Decision {
    const { machine, isUndoable } = this.input;
    const isFinal = !(isUndoable && progress.isChanged);
    const isLeftOut = canDrain(machine) && progress.before === "serving" && machine.standing !== "serving";
    return {
      ...ended(
        state,
        ...accountOf(state, progress, why),
        isLeftOut && isFinal ? say("left-out", machine) : null,
      ),
      isLeftOut,
    };
  }
}

/** The sentences of a step's result. A failure leads with its cause, or the first note would be taken for it. */
export function accountOf(state: End["state"], { notes }: Progress, why: Message | null): (Message | null)[] {
  const events = notes.map((note) => verbatim(note));
  return state === "failed" ? [why, ...events] : [...events, why];
}

export const waiting = (text: Message): Wait => ({ kind: "wait", text, isBlocked: false });
export const blocked = (text: Message): Wait => ({ kind: "wait", text, isBlocked: true });

export function ended(state: End["state"], ...sentences: (Message | null)[]): End {
  return { kind: "end", state, message: paragraph(...sentences), isLeftOut: false };
}
