/** Decides the next thing that a patch run does with one machine. The controller calls it repeatedly, and carries out the decision. */
import { giveBack, noteFailingClients, recover, verify, withdraw } from "./bring-back.ts";
import { say } from "./messages.ts";
import { type Decision, emptyWatch, type Phase, type Progress, type Watch } from "./progress.ts";
import { check, drain } from "./take-out.ts";
import { outageMs, Turn, type TurnInput } from "./turn.ts";
import { manual, reboot, update } from "./work.ts";

const phases: Record<Phase, (turn: Turn, progress: Progress) => Decision> = {
  drain,
  update,
  reboot,
  manual,
  recover,
  return: giveBack,
  verify,
  withdraw,
};

/** `progress` is null until the machine is taken. Pass `watch` to the next call, with the reply or report that arrived in between. */
export function advance(progress: Progress | null, input: TurnInput): { decision: Decision; watch: Watch } {
  return takeTurn(progress, input, (turn) => (progress ? decide(turn, progress) : check(turn)));
}

export function decide(turn: Turn, progress: Progress): Decision {
  return (
    noteFailingClients(turn, progress) ?? noteOutage(turn, progress) ?? phases[progress.phase](turn, progress)
  );
}

export function takeTurn(
  progress: Progress | null,
  input: TurnInput,
  choose: (turn: Turn) => Decision,
): { decision: Decision; watch: Watch } {
  const turn = new Turn(input);
  const chosen = choose(turn);
  const { wanted, outage, streaks } = turn;
  const decision = chosen.kind === "wait" && wanted ? { ...chosen, observe: wanted } : chosen;
  if (decision.kind !== "store" || decision.progress.phase === progress?.phase)
    return { decision, watch: { ...input.watch, streaks, outage } };
  // An outage that has just begun keeps its first symptom.
  const begun = streaks["outage"];
  return { decision, watch: { ...emptyWatch, streaks: begun ? { outage: begun } : {}, outage } };
}

/** If clients of the machine's own cluster fail at any point, the run halts, even if they recover. */
export function noteOutage(turn: Turn, progress: Progress): Decision | null {
  const { fleet, machine } = turn.input;
  if (progress.halt !== null) return null;
  const fault = turn
    .newFaults(progress.known)
    .find(({ isOutage, cluster }) => isOutage && machine.clusters.includes(cluster));
  const stopped = fleet.services.find(
    ({ id, tier, state }) => tier === "wlbs" && state === "off" && progress.served.includes(id),
  );
  // The first text names the cause. A later one may only describe the recovery, such as a move back.
  const symptom = fault?.text ?? (stopped ? say("service", stopped) : null);
  turn.outage ??= turn.firstText("outage", symptom, outageMs);
  return turn.outage === null ? null : turn.note(progress, { halt: turn.outage });
}
