/** The phase of a drill that fences or crashes a machine. Only a new boot ID counts as a reset. */
import { type Message, paragraph, render, verbatim } from "../fleet/index.ts";
import { type FenceReport, pairTimeLimits } from "../mscs/index.ts";
import { groupsOn, pairsOf } from "../patching/fleet.ts";
import type { Decision, Progress } from "../patching/progress.ts";
import { blocked, graceMs, type Turn, waiting } from "../patching/turn.ts";
import { gate, reasonToHalt } from "../patching/work.ts";
import { say } from "./messages.ts";

export interface ResetProgress extends Progress {
  peerBootId: string | null;
  /** The groups that ran on the machine, and have not been moved back yet. */
  groups: string[];
  /** A hard step is interrupting clients on purpose, so their outage raises no alert. */
  isFailingOver: boolean;
  /** Pacemaker has reported the fencing as successful. */
  isFenced?: boolean;
  newBootId?: string;
  /** Absent without a result. */
  fenceTest?: { failure: string | null };
}

export interface ResetInput {
  isHard: boolean;
  /** The node resets itself, because its pair has no fencing. */
  isCrashed: boolean;
  /** The other node's answer, while this one is being fenced. */
  fence: FenceReport | null;
}

/** Longer than a lost machine's services can still be shown as served. */
const servedMs = 5_000;

export function reset(turn: Turn, progress: ResetProgress, input: ResetInput): Decision {
  const { machine, settings } = turn.input;
  const { name, role, bootId, standing } = machine;
  const isCrashed = role === "wlbs" || input.isCrashed;
  if (!progress.isUnderway) return start(turn, progress, { ...input, isCrashed });
  const next =
    (isCrashed ? null : followFencing(turn, progress, input.fence)) ?? followFailover(turn, progress);
  if (next) return next;
  const hasRun = isCrashed || progress.isFenced === true;
  if (hasRun && !progress.isRebooted && bootId !== null && bootId !== progress.bootId)
    return turn.note(progress, {
      isRebooted: true,
      newBootId: bootId,
      notes: [say("reset", name, isCrashed)],
      ...(!isCrashed && { fenceTest: { failure: null } }),
    });
  // Pacemaker can fence the node once more, if it notices the loss before it gets the drill's result.
  if (progress.isRebooted && bootId !== null && bootId !== progress.bootId && bootId !== progress.newBootId)
    return turn.note(progress, { newBootId: bootId });
  if (turn.hasHeld("survived", hasRun && bootId === progress.bootId, graceMs))
    return isCrashed
      ? stop(turn, progress, say("survived-crash", name))
      : failTest(turn, progress, say("survived-fence", name));
  if (progress.isRebooted && standing !== "unknown" && !progress.isFailingOver)
    return turn.enter(progress, role === "wlbs" ? "recover" : "return");
  // During an outage, the pause must not keep a running node from taking over.
  const isNeeded =
    progress.halt !== null && !hasRun && standing === "out" && input.fence?.state !== "running";
  if (turn.hasHeld("needed", isNeeded, servedMs))
    return turn.enter(progress, "return", { isFailingOver: false });
  const limitMs = settings.healthTimeoutS * 1000;
  if (!turn.isOverdue(progress, limitMs))
    return waiting(hasRun ? say("awaiting-node", name, progress.isRebooted) : say("fencing", name));
  if (!hasRun) return failTest(turn, progress, say("fence-overdue", name, limitMs));
  const why = say(progress.isRebooted ? "rejoin-overdue" : "boot-overdue", name, limitMs);
  return role === "wlbs" ? turn.leave(progress, why) : stop(turn, progress, why);
}

/** The nodes remember the command, so a controller that restarts here causes no second reset. */
function start(turn: Turn, progress: ResetProgress, { isHard, isCrashed, fence }: ResetInput): Decision {
  const { machine, watch, isCanceled, watchedSince } = turn.input;
  const { name, bootId } = machine;
  const mayBeSent = watch.reply !== null || watchedSince >= progress.since;
  const isSilent = isCrashed ? bootId === null : fence === null;
  const isAccepted = watch.reply?.outcome === "accepted";
  if (mayBeSent && isSilent && !isAccepted && progress.halt === null && !turn.isOverdue(progress, graceMs))
    return waiting(say("awaiting-answers"));
  // A machine can go down before its answer is sent.
  const hasBegun = isCrashed ? mayBeSent && bootId !== progress.bootId : fence && fence.state !== "absent";
  if (isAccepted || hasBegun) return turn.enter(progress, "reboot", { isUnderway: true });
  if (isCanceled) return turn.enter(progress, "return", { isCanceled, isFailingOver: false });
  const hazard = bootId === progress.bootId ? turn.hazard(progress) : say("down-early", name);
  const obstacle = hazard !== null ? blocked(hazard) : isHard ? null : gate(turn, progress);
  const next = obstacle ?? turn.send(isCrashed ? "drill.crash" : "drill.fence") ?? waiting(say("resetting"));
  const halt = reasonToHalt(turn, progress, next);
  return halt === null ? next : turn.enter(progress, "return", { halt, isFailingOver: false });
}

function followFencing(turn: Turn, progress: ResetProgress, fence: FenceReport | null): Decision | null {
  if (progress.isFenced) return null;
  const { fleet, machine } = turn.input;
  const [name, peer = ""] = [machine.name, ...machine.peers];
  if (fence?.state === "failed") return failTest(turn, progress, say("fence-failed", name, fence));
  if (fence?.state === "done") {
    const halt = fence.failedDevices.length > 0 ? say("fence-fallback", name, fence) : null;
    return turn.note(progress, { isFenced: true, halt });
  }
  const bootId = fleet.machine(peer)?.bootId ?? null;
  const seen = pairsOf(fleet, machine)[0]?.view?.nodes.find((node) => node.name === peer)?.state;
  // A node that has just booted also sees its peer as lost, and may reach the controller first.
  const isLost = machine.bootId === progress.bootId && (seen === "unclean" || seen === "down");
  if (isLost || (bootId !== null && bootId !== progress.peerBootId))
    return failTest(turn, progress, say("fence-swapped", name, peer));
  // The wait lets the boot ID of a node that has just reconnected arrive.
  return turn.hasHeld("forgotten", fence?.state === "absent", graceMs)
    ? stop(turn, progress, say("fence-forgotten", peer))
    : null;
}

function followFailover(turn: Turn, progress: ResetProgress): Decision | null {
  if (!progress.isFailingOver) return null;
  const { fleet, machine } = turn.input;
  const { name, bootId } = machine;
  const fault =
    turn.unserved(progress) ?? turn.newFaults(progress.known).find(({ isOutage }) => isOutage)?.text;
  if (turn.hasHeld("served", bootId !== progress.bootId && fault === undefined, servedMs))
    return turn.note(progress, { isFailingOver: false, notes: takeoverNotes(turn, progress) });
  const limitMs = pairTimeLimits(pairsOf(fleet, machine)[0]?.tokenMs ?? 0).drillFailover;
  if (fault === undefined || !turn.isOverdue(progress, limitMs)) return null;
  const halt = paragraph(say("failover-overdue", name, limitMs), fault);
  return turn.note(progress, { isFailingOver: false, halt });
}

export function takeoverNotes({ input: { fleet, machine } }: Turn, { groups }: ResetProgress): Message[] {
  const kept = groups.filter((group) => groupsOn(fleet, machine).includes(group));
  const moved = groups.filter((group) => !kept.includes(group));
  return [
    ...(moved.length > 0 ? [say("peer-took-over", machine, moved)] : []),
    ...(kept.length > 0 ? [say("back-early", kept)] : []),
  ];
}

function failTest(turn: Turn, progress: ResetProgress, failure: Message): Decision {
  return stop(turn, { ...progress, fenceTest: { failure: render(failure) } }, failure);
}

/** `why` comes before an earlier halt, which is usually its effect. */
function stop(turn: Turn, progress: ResetProgress, why: Message): Decision {
  const halt = paragraph(why, verbatim(progress.halt));
  return turn.enter<ResetProgress>({ ...progress, halt: null }, "return", { halt, isFailingOver: false });
}
