/** The last phases of a drill's step: the node rejoins, is resumed, and gets its groups back. Each function returns null if it has nothing to do. */
import { type Message, paragraph, verbatim } from "../fleet/index.ts";
import type { PairOperation } from "../mscs/index.ts";
import { noteOutage } from "../patching/advance.ts";
import { groupsOn, pairsOf, servicesOf } from "../patching/fleet.ts";
import type { Decision, Progress } from "../patching/progress.ts";
import { accountOf, ended, graceMs, reconnectMs, type Turn, waiting } from "../patching/turn.ts";
import { isServed } from "../services/index.ts";
import { say } from "./messages.ts";
import type { ResetProgress } from "./reset.ts";

export type Operation = Pick<PairOperation, "id" | "state" | "message"> & { order: { verb: string } };

/** A node that has booted starts Pacemaker, which may only then learn that it was fenced, and exit. */
const shutOutMs = 5_000;

export function rejoin(turn: Turn, { isFenced = false }: ResetProgress): Decision | null {
  const { isReporting, standing } = turn.input.machine;
  const isShutOut = turn.hasHeld("shut out", isFenced && isReporting && standing === "unknown", shutOutMs);
  const next = isShutOut ? turn.send("drill.rejoin") : null;
  return next?.kind === "send" ? next : null;
}

/** The other node lifts the pause, so that this one is a standby again whenever it comes back. */
export function resumeAbsentNode(turn: Turn, progress: Progress): Decision | null {
  const { role, isReporting } = turn.input.machine;
  if (role !== "mscs" || isReporting) return null;
  const next = turn.sendToPair("mscs.resume");
  // If both nodes are down, the first one back must not stay paused.
  const limitMs = turn.input.settings.healthTimeoutS * 1000;
  return next === null ? turn.enter(progress, "verify") : turn.isOverdue(progress, limitMs) ? null : next;
}

/** A failed drill must alert soon, so it does not wait long for its machine. */
export function awaitReturn(
  turn: Turn,
  progress: Progress,
  operations: readonly Operation[],
): Decision | null {
  const { fleet, machine } = turn.input;
  const { name, role, standing } = machine;
  const halt = verbatim(progress.halt);
  if (halt === null || standing === "serving") return null;
  // The first command is lost if the node that accepted it has failed since.
  const isIdle = operations.every(({ state }) => state !== "running");
  const isPaused = turn.isConfirmed("paused", role === "mscs" && standing !== "unknown" && isIdle, "state");
  const next = isPaused ? turn.sendToPair("mscs.resume") : null;
  // An outage alerts anyway, and may need this machine.
  const limitMs = turn.unserved(progress) === null ? reconnectMs : turn.input.settings.healthTimeoutS * 1000;
  if (!turn.isOverdue(progress, limitMs)) return next ?? waiting(say("awaiting-return", name));
  const member = pairsOf(fleet, machine)[0]?.view?.nodes.find((node) => node.name === name);
  if (member?.pause !== null) return turn.leave(progress, halt);
  return {
    ...ended("failed", ...accountOf("failed", progress, halt), say("standby-later", name)),
    isLeftOut: true,
  };
}

/** Groups whose clients fail move back as soon as the pair allows it. If something else has failed, they stay. */
export function moveBack(
  turn: Turn,
  progress: ResetProgress,
  operations: readonly Operation[],
): Decision | null {
  const { fleet, machine, settings } = turn.input;
  const { groups, known } = progress;
  if (groups.length === 0) return null;
  const giveUp = (halt: Message): Decision => turn.note(progress, { groups: [], halt });
  const group = groups.find((name) => !groupsOn(fleet, machine).includes(name));
  const isFailing = servicesOf(fleet, machine).some(
    (one) => groups.includes(one.name) && !isServed(one) && !one.isPlanned,
  );
  const isUrgent = isFailing && group !== undefined;
  const running = verbatim(operations.find(({ state }) => state === "running")?.message);
  const fault = isUrgent ? undefined : turn.newFaults(known)[0]?.text;
  if (fault && turn.hasHeld("fault", !running, graceMs)) return giveUp(fault);
  const { protection } = pairsOf(fleet, machine)[0] ?? {};
  const unready =
    fault ?? turn.unserved(progress) ?? (protection?.isProtected ? null : verbatim(protection?.why[0]));
  const obstacle = running ?? (isUrgent ? null : unready);
  if (group === undefined && !obstacle) return turn.enter(progress, "verify", { groups: [] });
  const sending = obstacle ? null : turn.sendToPair("mscs.move", group);
  const isStuck = turn.hasHeld(`stuck ${group}`, !obstacle && !(isUrgent && sending), graceMs);
  const why = obstacle ? say("obstacle", obstacle) : turn.lastFailure;
  if (isStuck || turn.isOverdue(progress, settings.healthTimeoutS * 1000))
    return giveUp(paragraph(say("move-back-stuck", machine.name), why));
  const isSlow = turn.hasHeld("slow", obstacle !== null, graceMs);
  return noteOutage(turn, progress) ?? sending ?? waiting(paragraph(say("moving-back"), isSlow && why));
}
