/** The middle phases of a machine in a patch run: the update and the reboot, or the admin's own work. */

import { type Message, paragraph, verbatim } from "../fleet/index.ts";
import { baselineOf } from "./faults.ts";
import { canDrain } from "./fleet.ts";
import { say } from "./messages.ts";
import type { Decision, Progress, UpdateReport } from "./progress.ts";
import { blocked, ended, graceMs, type Turn, waiting } from "./turn.ts";

export function update(turn: Turn, progress: Progress): Decision {
  const { machine, settings, watch } = turn.input;
  const { name } = machine;
  const { report } = watch;
  const limitMs = settings.updateTimeoutS * 1000;
  const isOverdue = turn.isOverdue(progress, limitMs);
  if (report === null)
    return isOverdue ? turn.leave(progress, say("no-answer", name)) : waiting(say("awaiting-answer", name));
  // Without an update, `patch.start` only checks the processes.
  const isCheckOnly = settings.update === "none";
  if (isCheckOnly && settings.reboot === "always") return afterUpdate(turn, progress, report);
  if (report.state === "absent" && !progress.isUnderway) return startUpdate(turn, progress);
  if (report.state === "done") return afterUpdate(turn, progress, report);
  if (report.state === "failed" && report.isUnchanged)
    return turn.enter(progress, "recover", {
      notes: [say("not-updated")],
      halt: say("update-failed", report.failure),
    });
  if (report.state === "failed")
    return turn.leave(progress, paragraph(say("update-broken", name), verbatim(report.failure)));
  if (report.state !== "running") return turn.leave(progress, say("update-interrupted", name));
  if (!progress.isUnderway) return turn.enter(progress, "update", { isUnderway: true });
  return isOverdue ? turn.leave(progress, say("update-overdue", name, limitMs)) : working(turn);
}

function startUpdate(turn: Turn, progress: Progress): Decision {
  const { isCanceled } = turn.input;
  if (isCanceled) return turn.enter(progress, "return", { isCanceled });
  const next = gate(turn, progress) ?? turn.send("patch.start") ?? working(turn);
  const halt = reasonToHalt(turn, progress, next);
  return halt === null ? next : turn.enter(progress, "return", { notes: [say("not-updated")], halt });
}

function working({ input }: Turn): Decision {
  return waiting(say(input.settings.update === "none" ? "checking-code" : "updating"));
}

function afterUpdate(turn: Turn, before: Progress, report: UpdateReport): Decision {
  const { bootId, reboot, warnings = [] } = report;
  const { update, reboot: mode } = turn.input.settings;
  const progress = warnings.length > 0 ? { ...before, isIncomplete: true } : before;
  const notes = [...(update === "none" ? [] : [say("updated")]), ...warnings.map((text) => verbatim(text))];
  // If the node cannot tell, a reboot is the only way to be sure that the update is in effect.
  if (mode === "always" || (mode === "if-needed" && reboot.state !== "none"))
    return turn.enter(progress, "reboot", { notes, bootId });
  if (reboot.state === "none")
    return turn.enter(progress, "recover", { notes: [...notes, say("reboot-unneeded")] });
  return turn.enter(progress, "recover", {
    notes: [...notes, say("old-code", reboot.state, reboot.reason)],
    isIncomplete: true,
  });
}

export function reboot(turn: Turn, progress: Progress): Decision {
  const { machine, settings, watch } = turn.input;
  const { report, reply } = watch;
  if (report && report.bootId !== progress.bootId)
    return turn.enter(progress, "recover", { notes: [say("rebooted")], isRebooted: true });
  if (!progress.isUnderway && reply?.outcome === "accepted")
    return turn.enter(progress, "reboot", { isUnderway: true });
  const limitMs = settings.healthTimeoutS * 1000;
  // A node can go down before its answer is sent, so silence also counts as a reboot in progress.
  if (progress.isUnderway || report === null) {
    if (!turn.isOverdue(progress, limitMs)) return waiting(say("rebooting"));
    return turn.leave(progress, say(report ? "reboot-ignored" : "reboot-overdue", machine.name, limitMs));
  }
  const next =
    gate(turn, progress) ?? awaitObservation(turn) ?? turn.send("patch.reboot") ?? waiting(say("rebooting"));
  const halt = reasonToHalt(turn, progress, next);
  return halt === null ? next : turn.enter(progress, "recover", { notes: [say("not-rebooted")], halt });
}

/** Null if the machine is out of service, and the rest of the fleet as before. */
export function gate(turn: Turn, progress: Progress): Decision | null {
  const { machine } = turn.input;
  const isInService = canDrain(machine) && machine.standing !== "out" && machine.standing !== "unknown";
  const obstacle = isInService
    ? say("state-changed", machine.name)
    : (turn.hazard(progress) ?? turn.unserved(progress));
  return obstacle === null ? null : blocked(obstacle);
}

/** An update may restart a daemon as its last act, so only later reports count. */
function awaitObservation(turn: Turn): Decision | null {
  if (turn.isConfirmed("safe", true, "state")) return null;
  return turn.unconfirmed === null ? waiting(say("checking-others")) : blocked(turn.unconfirmed);
}

/** An earlier halt, the node's refusal, or what has blocked the step or made it retry for too long. */
export function reasonToHalt(turn: Turn, progress: Progress, next: Decision): Message | null {
  const halt = verbatim(progress.halt) ?? turn.refusal;
  if (halt) return halt;
  const obstacle = next.kind === "wait" && next.isBlocked ? next.text : null;
  return turn.hasHeld("stalled", obstacle !== null || turn.lastFailure !== null, graceMs) ? obstacle : null;
}

export function manual(turn: Turn, progress: Progress): Decision {
  const { fleet, machine, isFinished } = turn.input;
  // Hours may have passed, so the return is compared with the fleet as it is now.
  if (isFinished) return turn.enter(progress, "recover", baselineOf(fleet, machine));
  // The message remains only if the job is canceled.
  const isDrained = canDrain(machine) && progress.before === "serving";
  return ended("pending", isDrained ? say("left-out", machine) : say("unchanged", machine.name));
}
