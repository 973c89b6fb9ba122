/**
 * Decides the next thing that a drill does with one machine. A drill is a patch run that installs nothing, resets the machine instead
 * of rebooting it, and moves its groups back. A hard step also skips the drain.
 */
import { sentence } from "../fleet/index.ts";
import type { FenceReport, PairOperation } from "../mscs/index.ts";
import { decide, noteOutage, takeTurn } from "../patching/advance.ts";
import { groupsOn, type PatchFleet, pairsOf, servicesOf } from "../patching/fleet.ts";
import type { Decision, Progress, Watch } from "../patching/progress.ts";
import { check } from "../patching/take-out.ts";
import { graceMs, reconnectMs, type Turn, type TurnInput, waiting } from "../patching/turn.ts";
import type { Measurement } from "./client-meter.ts";
import { refuseDrill, withoutFailedTests } from "./preconditions.ts";
import { type ResetProgress, reset, takeoverNotes } from "./reset.ts";

export interface DrillInput {
  isHard: boolean;
  /** The other node's answer, while this one is being fenced. */
  fence: FenceReport | null;
  /** The pair's running and recent operations. */
  operations: readonly Pick<PairOperation, "id" | "state" | "message">[];
  measurements: readonly Measurement[];
}

export interface DrillProgress extends ResetProgress {
  /** IDs of the operations that were there before, or whose failure has been handled. */
  knownOperations: string[];
}

/** A host hands its clients over in far less time. */
const handoverLimitMs = 3_000;

export function advanceDrill(
  progress: DrillProgress | null,
  input: TurnInput,
  drill: DrillInput,
): { decision: Decision; watch: Watch } {
  const fleet = drill.isHard && !progress ? input.fleet : withoutFailedTests(input.fleet);
  return takeTurn(progress, { ...input, fleet }, (turn) =>
    progress
      ? (noteSurprise(turn, progress, drill) ?? continueStep(turn, progress, drill))
      : begin(turn, drill),
  );
}

function begin(turn: Turn, { isHard, operations }: DrillInput): Decision {
  const { fleet, machine } = turn.input;
  const decision = check(turn, refuseDrill(fleet, machine, isHard));
  if (decision.kind !== "store") return decision;
  // The measurement starts from the observers' results.
  const isPending = servicesOf(fleet, machine).some(({ outside }) => outside?.state === "pending");
  if (isPending && !turn.hasHeld("pending", true, graceMs)) return waiting("Waiting for the outside checks.");
  const progress: DrillProgress = {
    ...decision.progress,
    phase: isHard ? "reboot" : "drain",
    bootId: machine.bootId,
    peerBootId: peerBootId(fleet, machine.peers),
    isFailingOver: isHard,
    groups: groupsOn(fleet, machine),
    knownOperations: operations.map(({ id }) => id),
  };
  return { kind: "store", progress };
}

function peerBootId(fleet: PatchFleet, [peer = ""]: readonly string[]): string | null {
  return fleet.machine(peer)?.bootId ?? null;
}

function noteSurprise(turn: Turn, progress: DrillProgress, drill: DrillInput): Decision | null {
  const { halt, knownOperations } = progress;
  const failed = drill.operations.find(
    ({ id, state }) => (state === "failed" || state === "timeout") && !knownOperations.includes(id),
  );
  if (failed)
    return turn.note(progress, {
      halt: halt ?? sentence(failed.message),
      knownOperations: [...knownOperations, failed.id],
      groups: [],
    });
  const isDrainedHost = !drill.isHard && turn.input.machine.role === "wlbs";
  const harmed = drill.measurements.find(
    ({ refused, longestMs }) => refused > 0 || longestMs >= handoverLimitMs,
  );
  if (!isDrainedHost || halt !== null || !harmed) return null;
  return turn.note(progress, {
    halt: `New connections to ${harmed.service} ${harmed.refused > 0 ? "were refused" : "failed"}.`,
  });
}

function continueStep(turn: Turn, progress: DrillProgress, drill: DrillInput): Decision {
  switch (progress.phase) {
    case "update":
      return afterDrain(turn, progress);
    case "reboot":
      return (progress.isFailingOver ? null : noteOutage(turn, progress)) ?? reset(turn, progress, drill);
    case "return":
      return resumeAbsentNode(turn, progress) ?? decide(turn, progress);
    case "verify":
      return awaitReturn(turn, progress) ?? moveBack(turn, progress, drill) ?? decide(turn, progress);
    default:
      return decide(turn, progress);
  }
}

function afterDrain(turn: Turn, progress: DrillProgress): Decision {
  const { notes } = progress;
  return turn.input.machine.role === "wlbs"
    ? turn.enter(progress, "return", { notes: [...notes, "The other hosts took over."] })
    : turn.enter(progress, "reboot", { notes: [...notes, ...takeoverNotes(turn, progress)] });
}

/** The other node lifts the pause, so that this one is a standby again whenever it comes back. */
function resumeAbsentNode(turn: Turn, progress: Progress): Decision | null {
  const { role, isReporting } = turn.input.machine;
  if (role !== "mscs" || isReporting || turn.isOverdue(progress, reconnectMs)) return null;
  return turn.sendToPair("mscs.resume") ?? turn.enter(progress, "verify");
}

/** A failed drill must alert soon, so it does not wait long for its machine. */
function awaitReturn(turn: Turn, progress: Progress): Decision | null {
  const { name, role, standing } = turn.input.machine;
  if (progress.halt === null || standing === "serving") return null;
  if (turn.isOverdue(progress, reconnectMs)) return turn.leave(progress, progress.halt);
  // The first command is lost if the node that accepted it has failed since.
  const isPaused = turn.hasHeld("paused", role === "mscs" && standing !== "unknown", 5_000);
  return (isPaused ? turn.sendToPair("mscs.resume") : null) ?? waiting(`Waiting for ${name} to serve again.`);
}

/** Null once no group is left to move. Groups stay where they are if anything else has failed. */
function moveBack(turn: Turn, progress: DrillProgress, { operations }: DrillInput): Decision | null {
  const { fleet, machine, settings } = turn.input;
  const [group, ...rest] = progress.groups;
  if (group === undefined) return null;
  const giveUp = (why: string): Decision => turn.note(progress, { groups: [], halt: progress.halt ?? why });
  const [fault] = turn.newFaults(progress.known);
  if (fault && turn.hasHeld("fault", true, progress.halt === null ? graceMs : 0)) return giveUp(fault.text);
  const { protection } = pairsOf(fleet, machine)[0] ?? {};
  const obstacle =
    fault?.text ??
    turn.unserved(progress) ??
    operations.find(({ state }) => state === "running")?.message ??
    (protection?.isProtected ? null : protection?.why[0]) ??
    null;
  if (obstacle === null && groupsOn(fleet, machine).includes(group))
    return turn.enter(progress, "verify", { groups: rest });
  const moving = waiting(`Moving ${group} back to ${machine.name}.`);
  const next = obstacle === null ? (turn.sendToPair("mscs.move", group) ?? moving) : moving;
  const limitMs = progress.halt === null ? settings.healthTimeoutS * 1000 : reconnectMs;
  if (turn.isOverdue(progress, limitMs) || turn.hasHeld("stuck", obstacle === null, graceMs))
    return giveUp(
      `${group} did not move back to ${machine.name}.${obstacle ? ` ${sentence(obstacle)}` : turn.lastFailure}`,
    );
  const isSlow = obstacle !== null && turn.hasHeld("slow", true, graceMs);
  return (
    noteOutage(turn, progress) ??
    (isSlow ? waiting(`Waiting to move ${group} back. ${sentence(obstacle)}`) : next)
  );
}
