/**
 * Decides the next thing that a drill does with one machine. A drill is a patch run that installs nothing, resets the machine instead
 * of rebooting it, and moves its groups back. A hard step also skips the drain.
 */

import { verbatim } from "../fleet/index.ts";
import { decide, noteOutage, takeTurn } from "../patching/advance.ts";
import { groupsOn, servicesOf } from "../patching/fleet.ts";
import type { Decision, Watch } from "../patching/progress.ts";
import { check } from "../patching/take-out.ts";
import { graceMs, type Turn, type TurnInput, waiting } from "../patching/turn.ts";
import type { Measurement } from "./client-meter.ts";
import { say } from "./messages.ts";
import { refuseDrill, withoutFailedTests } from "./preconditions.ts";
import { awaitReturn, moveBack, type Operation, rejoin, resumeAbsentNode } from "./put-back.ts";
import { type ResetInput, type ResetProgress, reset, takeoverNotes } from "./reset.ts";

export interface DrillInput extends ResetInput {
  /** The pair's running and recent operations. */
  operations: readonly Operation[];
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
  if (isPending && !turn.hasHeld("pending", true, graceMs)) return waiting(say("awaiting-checks"));
  const progress: DrillProgress = {
    ...decision.progress,
    phase: isHard ? "reboot" : "drain",
    bootId: machine.bootId,
    peerBootId: fleet.machine(machine.peers[0] ?? "")?.bootId ?? null,
    isFailingOver: isHard,
    groups: groupsOn(fleet, machine),
    knownOperations: operations.map(({ id }) => id),
  };
  return { kind: "store", progress };
}

function noteSurprise(turn: Turn, progress: DrillProgress, drill: DrillInput): Decision | null {
  const { halt, knownOperations } = progress;
  const failed = drill.operations.find(
    ({ id, state }) => (state === "failed" || state === "timeout") && !knownOperations.includes(id),
  );
  if (failed)
    return turn.note(progress, {
      halt: say("obstacle", verbatim(failed.message)),
      knownOperations: [...knownOperations, failed.id],
      // A move back that has failed is not tried again.
      groups: failed.order.verb === "move" && halt === null ? [] : progress.groups,
    });
  const isDrainedHost = !drill.isHard && turn.input.machine.role === "wlbs";
  const harmed = drill.measurements.find(
    ({ refused, longestMs }) => refused > 0 || longestMs >= handoverLimitMs,
  );
  if (!isDrainedHost || halt !== null || !harmed) return null;
  return turn.note(progress, { halt: say("clients-harmed", harmed) });
}

function continueStep(turn: Turn, progress: DrillProgress, drill: DrillInput): Decision {
  switch (progress.phase) {
    case "drain":
      return awaitUndo(turn, drill) ?? decide(turn, progress);
    case "update":
      return afterDrain(turn, progress);
    case "reboot": {
      const next =
        (progress.isFailingOver ? null : noteOutage(turn, progress)) ?? reset(turn, progress, drill);
      return (next.kind === "wait" ? rejoin(turn, progress) : null) ?? next;
    }
    case "return":
      return resumeAbsentNode(turn, progress) ?? decide(turn, progress);
    case "verify":
      return (
        awaitReturn(turn, progress, drill.operations) ??
        moveBack(turn, progress, drill.operations) ??
        decide(turn, progress)
      );
    default:
      return decide(turn, progress);
  }
}

/** A drain that harms clients undoes itself, possibly between two turns. Only its result still names the cause. */
function awaitUndo({ input: { fleet, machine } }: Turn, { operations }: DrillInput): Decision | null {
  const isMovingBack = servicesOf(fleet, machine).some(
    ({ cause, isPlanned }) => cause === "transition" && !isPlanned,
  );
  const isDraining = operations.some(({ order, state }) => order.verb === "pause" && state === "running");
  return isMovingBack && isDraining ? waiting(say("awaiting-drain")) : null;
}

function afterDrain(turn: Turn, progress: DrillProgress): Decision {
  return turn.input.machine.role === "wlbs"
    ? turn.enter(progress, "return", { notes: [say("hosts-took-over")] })
    : turn.enter(progress, "reboot", { notes: takeoverNotes(turn, progress) });
}
