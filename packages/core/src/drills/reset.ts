/** The phase of a drill that fences or crashes a machine. Only a new boot ID counts as a reset. */
import { formatList, sentence, serviceList } from "../fleet/index.ts";
import { duration } from "../format/format.ts";
import type { FenceReport } from "../mscs/index.ts";
import { groupsOn, pairsOf } from "../patching/fleet.ts";
import type { Decision, Progress } from "../patching/progress.ts";
import { blocked, graceMs, type Turn, waiting } from "../patching/turn.ts";
import { gate, stalled } from "../patching/work.ts";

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

interface ResetInput {
  isHard: boolean;
  isCrashed: boolean;
  fence: FenceReport | null;
}

/** After this time, the outage of a hard step is a failure, and alerts. */
export const failoverLimitMs = 180_000;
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
      notes: [...progress.notes, `${name} ${isCrashed ? "crashed" : "was fenced"}, and has a new boot ID.`],
      ...(!isCrashed && { fenceTest: { failure: null } }),
    });
  if (turn.hasHeld("survived", hasRun && bootId === progress.bootId, graceMs))
    return isCrashed
      ? stop(turn, progress, `${name} accepted the reset, but kept running.`)
      : failTest(
          turn,
          progress,
          `The fence device reported success, but ${name} kept running. It may switch another machine.`,
        );
  if (progress.isRebooted && standing !== "unknown" && !progress.isFailingOver)
    return turn.enter(progress, role === "wlbs" ? "recover" : "return");
  // During an outage, the pause must not keep a running node from taking over.
  if (
    progress.halt !== null &&
    !hasRun &&
    standing === "out" &&
    input.fence?.state !== "running" &&
    turn.hasHeld("needed", true, servedMs)
  )
    return stop(turn, progress, progress.halt);
  const limitMs = settings.healthTimeoutS * 1000;
  if (!turn.isOverdue(progress, limitMs))
    return waiting(
      hasRun ? `Waiting for ${name} to ${progress.isRebooted ? "rejoin" : "boot"}.` : `Fencing ${name}.`,
    );
  if (!hasRun) return failTest(turn, progress, `Fencing ${name} did not finish within ${duration(limitMs)}.`);
  const why = progress.isRebooted
    ? `${name} has booted, but did not rejoin within ${duration(limitMs)}. See bulkhead nodes logs ${name}.`
    : `${name} did not come back within ${duration(limitMs)}. Check that it is powered on, and that bulkhead-agent starts at boot.`;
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
    return waiting("Waiting for the nodes to answer.");
  // A machine can go down before its answer is sent.
  const hasBegun = isCrashed ? mayBeSent && bootId !== progress.bootId : fence && fence.state !== "absent";
  if (isAccepted || hasBegun) return turn.enter(progress, "reboot", { isUnderway: true });
  if (isCanceled) return turn.enter(progress, "return", { isCanceled, isFailingOver: false });
  const hazard =
    bootId === progress.bootId ? turn.hazard(progress) : `${name} went down before the drill reset it.`;
  const obstacle = hazard !== null ? blocked(hazard) : isHard ? null : gate(turn, progress);
  const next = obstacle ?? turn.send(isCrashed ? "drill.crash" : "drill.fence") ?? waiting("Resetting.");
  const halt = progress.halt ?? turn.refusal ?? stalled(turn, next);
  return halt === null ? next : stop(turn, progress, halt);
}

function followFencing(turn: Turn, progress: ResetProgress, fence: FenceReport | null): Decision | null {
  if (progress.isFenced) return null;
  const { fleet, machine } = turn.input;
  const {
    name,
    peers: [peer = ""],
  } = machine;
  const error = fence?.error ? `: ${fence.error}` : "";
  if (fence?.state === "failed")
    return failTest(turn, progress, sentence(`Pacemaker could not fence ${name}${error}`));
  if (fence?.state === "done") {
    const failed = formatList(fence.failedDevices);
    const halt = failed ? sentence(`Only a fallback fenced ${name}, because ${failed} failed${error}`) : null;
    return turn.note(progress, { isFenced: true, halt: progress.halt ?? halt });
  }
  const bootId = fleet.machine(peer)?.bootId ?? null;
  const seen = pairsOf(fleet, machine)[0]?.view?.nodes.find((node) => node.name === peer)?.state;
  // A node that has just booted also sees its peer as lost, and may reach the controller first.
  const isLost = machine.bootId === progress.bootId && (seen === "unclean" || seen === "down");
  if (isLost || (bootId !== null && bootId !== progress.peerBootId))
    return failTest(
      turn,
      progress,
      `${peer} went down while it was fencing ${name}. Their fence devices may be swapped.`,
    );
  // The wait lets the boot ID of a node that has just reconnected arrive.
  return turn.hasHeld("forgotten", fence?.state === "absent", graceMs)
    ? stop(turn, progress, `The result of the fence test is unknown, because the agent on ${peer} restarted.`)
    : null;
}

function followFailover(turn: Turn, progress: ResetProgress): Decision | null {
  if (!progress.isFailingOver) return null;
  const { name, bootId } = turn.input.machine;
  const fault =
    turn.unserved(progress) ?? turn.newFaults(progress.known).find(({ isOutage }) => isOutage)?.text;
  if (turn.hasHeld("served", bootId !== progress.bootId && fault === undefined, servedMs))
    return turn.note(progress, {
      isFailingOver: false,
      notes: [...progress.notes, ...takeoverNotes(turn, progress)],
    });
  if (fault === undefined || !turn.isOverdue(progress, failoverLimitMs)) return null;
  const halt =
    progress.halt ?? `Clients were not served ${duration(failoverLimitMs)} after ${name} was reset. ${fault}`;
  return turn.note(progress, { isFailingOver: false, halt });
}

export function takeoverNotes({ input: { fleet, machine } }: Turn, { groups }: ResetProgress): string[] {
  const kept = groups.filter((group) => groupsOn(fleet, machine).includes(group));
  const moved = groups.filter((group) => !kept.includes(group));
  return [
    ...(moved.length > 0
      ? [`${machine.peers[0]} took over ${serviceList(machine.clusters.join(), moved)}.`]
      : []),
    ...(kept.length > 0 ? [`It was back so soon that ${formatList(kept)} restarted on it.`] : []),
  ];
}

function failTest(turn: Turn, progress: ResetProgress, failure: string): Decision {
  return stop(turn, { ...progress, fenceTest: { failure } }, failure);
}

function stop(turn: Turn, progress: ResetProgress, why: string): Decision {
  const halt = [...new Set([why, progress.halt ?? why])].join(" ");
  return turn.enter(progress, "return", { halt, isFailingOver: false });
}
