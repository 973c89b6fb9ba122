/** The last phases of a machine in a patch run: wait until it is healthy, return it, and check that nothing is worse than before. */
import type { Depth } from "../evidence/index.ts";
import { type Message, paragraph, verbatim } from "../fleet/index.ts";
import { failsFromOutside } from "../services/index.ts";
import { canDrain, type Machine, pairsOf, servicesOf, takesClients } from "./fleet.ts";
import { say } from "./messages.ts";
import type { Action, Decision, Progress } from "./progress.ts";
import { accountOf, ended, graceMs, reconnectMs, type Turn, waiting } from "./turn.ts";

/** Everything must be as before for this long, before the next machine is taken. */
const steadyMs = 10_000;

export function recover(turn: Turn, progress: Progress): Decision {
  const { machine, settings, isCanceled } = turn.input;
  if (isCanceled && settings.update === "manual") return turn.leave(progress, say("canceled"), "canceled");
  const defect = newDefect(machine, progress);
  // An agent checks everything when it starts. Otherwise its reports may predate the update. A halt cannot wait for that.
  const isCurrent = progress.isRebooted || progress.halt !== null;
  if (defect === null && (isCurrent || turn.isConfirmed("healthy", true, "health")))
    return turn.enter(progress, "return");
  const limitMs = settings.healthTimeoutS * 1000;
  const why = defect ?? turn.unconfirmed;
  if (why === null) return waiting(say("checking-health"));
  if (!turn.isOverdue(progress, limitMs)) return waiting(paragraph(say("awaiting-health"), why));
  return turn.leave(progress, paragraph(say("unhealthy", machine.name, limitMs), why));
}

export function newDefect(
  { name, isReporting, standing, defects }: Machine,
  progress: Progress,
): Message | null {
  if (!isReporting) return say("silent", name);
  if (standing === "unknown") return say("not-rejoined", name);
  return Object.entries(defects).find(([key]) => !progress.defects.includes(key))?.[1] ?? null;
}

export function giveBack(turn: Turn, progress: Progress): Decision {
  const { machine, settings } = turn.input;
  const action = returnAction(machine, progress);
  // The command is sent even to a machine that looks as before, because its drain may not be reported yet.
  const isBack = turn.hasHeld("back", machine.standing === progress.before, steadyMs);
  const next = action === null || isBack ? null : turn.send(action);
  if (next === null) return turn.enter(progress, "verify");
  // A pair refuses the command while its groups are still moving.
  if (next.kind !== "wait" || !turn.isOverdue(progress, settings.drainTimeoutS * 1000 + reconnectMs))
    return next;
  return turn.leave(progress, paragraph(verbatim(progress.halt), say("return-failed"), next.text));
}

function returnAction(machine: Machine, { before }: Progress): Action | null {
  if (!canDrain(machine) || before === "out") return null;
  if (before === "suspended") return "wlbs.suspend";
  return machine.role === "wlbs" ? "wlbs.start" : "mscs.resume";
}

interface Proof {
  steadyMs: number;
  depth: Depth;
}

/** No machine follows a maintenance, so it can end as soon as clients are known to be served. */
function usualProof(turn: Turn, progress: Progress): Proof {
  const isProven = turn.input.settings.update === "manual" && servesObservers(turn, progress);
  return { steadyMs: isProven ? 0 : steadyMs, depth: "state" };
}

/** Whether a host has the clients of all its former services again, and an outside check of each has reached it. */
export function servesObservers({ input: { fleet, machine } }: Turn, { owned = [] }: Progress): boolean {
  const proven = servicesOf(fleet, machine).filter(
    (service) =>
      takesClients(service, machine) &&
      service.outside?.state === "passing" &&
      !service.outside.uncovered.includes(machine.name),
  );
  return (
    machine.role === "wlbs" && owned.length > 0 && owned.every((id) => proven.some((one) => one.id === id))
  );
}

export function verify(turn: Turn, progress: Progress, proof: Proof = usualProof(turn, progress)): Decision {
  const { machine, settings } = turn.input;
  const halt = verbatim(progress.halt);
  const end = (state: "done" | "failed" | "canceled", why: Message | null = null): Decision =>
    ended(state, ...accountOf(state, progress, why), ...finalState(turn, progress));
  const isBack = progress.before !== "serving" || machine.standing === "serving";
  if (isBack && halt !== null) return end("failed", halt);
  const fault = turn.newFaults(progress.known)[0]?.text ?? null;
  if (fault !== null && turn.hasHeld("fault", true, graceMs)) return end("failed", fault);
  const missing = isBack ? (fault ?? shortfall(turn, progress)) : say("not-back", machine.name);
  if (turn.isConfirmed("done", turn.hasHeld("steady", missing === null, proof.steadyMs), proof.depth))
    return progress.isCanceled
      ? end("canceled", say(progress.notes.length > 0 ? "canceled" : "canceled-early"))
      : end("done");
  const limitMs = settings.healthTimeoutS * 1000;
  const why = missing ?? turn.unconfirmed;
  if (why === null) return { ...waiting(say("steadying")), ...turn.pauseUntilHeld("steady", proof.steadyMs) };
  if (!turn.isOverdue(progress, limitMs)) return waiting(paragraph(say("returning"), why));
  return turn.leave(progress, paragraph(halt, say("unhealthy-after-return", machine.name, limitMs), why));
}

/** A host that passes its own checks keeps its clients even if they fail, so the run must take it out again. */
export function noteFailingClients(turn: Turn, progress: Progress): Decision | null {
  const { fleet, machine } = turn.input;
  if (progress.phase !== "verify" || machine.role !== "wlbs") return null;
  const service = servicesOf(fleet, machine).find(
    (each) =>
      failsFromOutside(each) &&
      progress.worked.includes(each.id) &&
      each.nodes.some(({ node, health }) => node === machine.name && health === "fails") &&
      each.nodes.some(({ health }) => health === "works"),
  );
  // This reason replaces an earlier one.
  return service
    ? turn.enter({ ...progress, halt: null }, "withdraw", { halt: say("service", service) })
    : null;
}

export function withdraw(turn: Turn, progress: Progress): Decision {
  const isOver = turn.input.machine.standing !== "serving" || turn.isOverdue(progress, reconnectMs);
  if (isOver) return turn.leave(progress, paragraph(verbatim(progress.halt), turn.lastFailure));
  return turn.send("wlbs.drainstop") ?? waiting(say("withdrawing"));
}

/** What the machine did before and does not do yet. */
function shortfall(turn: Turn, progress: Progress): Message | null {
  const { fleet, machine } = turn.input;
  const failing = servicesOf(fleet, machine).flatMap(({ id, nodes }) => {
    const own = nodes.find(({ node }) => node === machine.name);
    const isShort = progress.worked.includes(id) && own && own.health !== "works" && own.health !== "off";
    return isShort ? [say("not-serving", id, own)] : [];
  });
  const unprotected = pairsOf(fleet, machine)
    .filter(
      ({ protection }) =>
        progress.before === "serving" && !protection.isProtected && !protection.awaitsUpgrade,
    )
    .map((pair) => say("unprotected", pair));
  return newDefect(machine, progress) ?? failing[0] ?? turn.unserved(progress) ?? unprotected[0] ?? null;
}

function finalState({ input: { fleet, machine } }: Turn, { before }: Progress): Message[] {
  if (!canDrain(machine)) return [say("never-out", machine)];
  if (before !== "serving") return [say("still-out", machine.name)];
  const places = pairsOf(fleet, machine).flatMap(({ name: pair, nodes, view }) =>
    nodes.flatMap((node) => {
      const groups = view?.groups.filter(({ owner }) => owner === node.name).map((group) => group.name) ?? [];
      return groups.length === 0 ? [] : [say("runs", node.name, pair, groups)];
    }),
  );
  const unfinished = pairsOf(fleet, machine).filter(({ protection }) => protection.awaitsUpgrade);
  return [say("back", machine.name), ...places, ...unfinished.map((pair) => say("unprotected", pair))];
}
