/** The middle phases of a machine in a patch run: the update and the reboot, or the admin's own work. */
import { duration } from "../format/format.ts";
import { baselineOf } from "./faults.ts";
import { canDrain } from "./fleet.ts";
import type { Decision, Progress, UpdateReport } from "./progress.ts";
import { updateUnit } from "./request.ts";
import { blocked, graceMs, leftOutText, type Turn, waiting } from "./turn.ts";

export function update(turn: Turn, progress: Progress): Decision {
  const { machine, settings, watch } = turn.input;
  const { name } = machine;
  const { report } = watch;
  const limitMs = settings.updateTimeoutS * 1000;
  const isOverdue = turn.isOverdue(progress, limitMs);
  if (report === null)
    return isOverdue
      ? turn.leave(progress, `${name} stopped answering during its update, which may still be running.`)
      : waiting(`Waiting for ${name} to answer. An update continues without its agent.`);
  // Without an update, `patch.start` only checks the processes. Agent 0.3 would install packages instead.
  const isCheckOnly = settings.update === "none";
  if (isCheckOnly && (settings.reboot === "always" || !report.checksProcesses))
    return afterUpdate(turn, progress, report);
  if (report.state === "absent" && !progress.isUnderway) return startUpdate(turn, progress);
  if (report.state === "done")
    return afterUpdate(turn, isCheckOnly ? progress : noted(progress, "Updated."), report);
  if (report.state === "failed" && report.isUnchanged)
    return turn.enter(noted(progress, "Not updated."), "recover", {
      halt: progress.halt ?? report.failure ?? "The update failed.",
    });
  if (report.state === "failed")
    return turn.leave(progress, `The update failed on ${name}. ${report.failure ?? ""}`.trim());
  if (report.state !== "running")
    return turn.leave(
      progress,
      `The update on ${name} was interrupted, for example by a reboot, and may be half installed. It was not repeated.`,
    );
  if (!progress.isUnderway) return turn.enter(progress, "update", { isUnderway: true });
  if (!isOverdue) return working(turn);
  return turn.leave(
    progress,
    `The update on ${name} is still running after ${duration(limitMs)}. It was not stopped, because that can leave packages half installed. Inspect it there with systemctl status ${updateUnit}. If it is stuck, stop it with systemctl kill ${updateUnit}.`,
  );
}

function startUpdate(turn: Turn, progress: Progress): Decision {
  const { isCanceled } = turn.input;
  if (isCanceled) return turn.enter(progress, "return", { isCanceled });
  const next = gate(turn, progress) ?? turn.send("patch.start") ?? working(turn);
  const halt = progress.halt ?? turn.refusal ?? stalled(turn, next);
  return halt === null ? next : turn.enter(noted(progress, "Not updated."), "return", { halt });
}

function working({ input }: Turn): Decision {
  return waiting(input.settings.update === "none" ? "Checking for old code." : "Updating.");
}

function afterUpdate(turn: Turn, before: Progress, report: UpdateReport): Decision {
  const { bootId, reboot, warnings = [] } = report;
  const mode = turn.input.settings.reboot;
  const progress = warnings.reduce(incomplete, before);
  // If the node cannot tell, a reboot is the only way to be sure that the update is in effect.
  if (mode === "always" || (mode === "if-needed" && reboot.state !== "none"))
    return turn.enter(progress, "reboot", { bootId });
  if (reboot.state === "none" && report.checksProcesses)
    return turn.enter(noted(progress, "No reboot was needed."), "recover");
  const notes = {
    none: "No package asked for a reboot, but this agent cannot check for processes that run old code. Update the agent, or use --reboot always.",
    required: "A reboot is pending.",
    unknown: "Not rebooted, so old code may still be running.",
  };
  return turn.enter(incomplete(progress, `${notes[reboot.state]} ${reboot.reason ?? ""}`.trim()), "recover");
}

function incomplete(progress: Progress, note: string): Progress {
  return { ...noted(progress, note), isIncomplete: true };
}

export function reboot(turn: Turn, progress: Progress): Decision {
  const { machine, settings, watch } = turn.input;
  const { name } = machine;
  const { report, reply } = watch;
  if (report && report.bootId !== progress.bootId)
    return turn.enter(noted(progress, "Rebooted."), "recover", { isRebooted: true });
  if (!progress.isUnderway && reply?.outcome === "accepted")
    return turn.enter(progress, "reboot", { isUnderway: true });
  const limitMs = settings.healthTimeoutS * 1000;
  // A node can go down before its answer is sent, so silence also counts as a reboot in progress.
  if (progress.isUnderway || report === null) {
    if (!turn.isOverdue(progress, limitMs)) return waiting("Rebooting.");
    const why = report
      ? `${name} accepted the reboot, but has not rebooted after ${duration(limitMs)}. Check systemctl list-jobs there.`
      : `${name} did not come back within ${duration(limitMs)} of its reboot. Check its console, power and network.`;
    return turn.leave(progress, why);
  }
  const next =
    gate(turn, progress) ?? awaitObservation(turn) ?? turn.send("patch.reboot") ?? waiting("Rebooting.");
  const halt = progress.halt ?? turn.refusal ?? stalled(turn, next);
  return halt === null ? next : turn.enter(noted(progress, "Not rebooted."), "recover", { halt });
}

/** Null if the machine is out of service, and the rest of the fleet as before. */
export function gate(turn: Turn, progress: Progress): Decision | null {
  const { machine } = turn.input;
  const isInService = canDrain(machine) && machine.standing !== "out" && machine.standing !== "unknown";
  const obstacle = isInService
    ? `Another command changed the state of ${machine.name} during the run.`
    : (turn.hazard(progress) ?? turn.unserved(progress));
  return obstacle === null ? null : blocked(obstacle);
}

/** An update may restart a daemon as its last act, so only later reports count. */
function awaitObservation(turn: Turn): Decision | null {
  if (turn.isConfirmed("safe", true, "state")) return null;
  return turn.unconfirmed === null ? waiting("Checking the other machines.") : blocked(turn.unconfirmed);
}

/** The reason, once a step has been blocked or retried for too long. */
export function stalled(turn: Turn, next: Decision): string | null {
  const isBlocked = next.kind === "wait" && next.isBlocked;
  const isStalled = turn.hasHeld("stalled", isBlocked || turn.lastFailure !== "", graceMs);
  return isStalled && next.kind === "wait" && isBlocked ? next.text : null;
}

export function manual(turn: Turn, progress: Progress): Decision {
  const { fleet, machine, isFinished } = turn.input;
  // Hours may have passed, so the return is compared with the fleet as it is now.
  if (isFinished) return turn.enter(progress, "recover", baselineOf(fleet, machine));
  // The message remains only if the job is canceled.
  const isDrained = canDrain(machine) && progress.before === "serving";
  const message = isDrained ? leftOutText(machine) : `${machine.name} was not changed.`;
  return { kind: "end", state: "pending", message, isLeftOut: false };
}

function noted(progress: Progress, note: string): Progress {
  return { ...progress, notes: [...progress.notes, note] };
}
