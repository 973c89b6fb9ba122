/** The last phases of a machine in a patch run: wait until it is healthy, return it, and check that nothing is worse than before. */
import { serviceList } from "../fleet/index.ts";
import { duration } from "../format/format.ts";
import { wasStoredAsText } from "../released/patch-defects.ts";
import { failsFromOutside, serviceSentence } from "../services/index.ts";
import { unprotectedText } from "./faults.ts";
import { canDrain, type Machine, pairsOf, servicesOf } from "./fleet.ts";
import type { Action, Decision, Progress } from "./progress.ts";
import { graceMs, reconnectMs, type Turn, waiting } from "./turn.ts";

/** Everything must be as before for this long, before the next machine is taken. */
const steadyMs = 10_000;

export function recover(turn: Turn, progress: Progress): Decision {
  const { machine, settings, isCanceled } = turn.input;
  if (isCanceled && settings.update === "manual") return turn.leave(progress, "Canceled.", "canceled");
  const defect = newDefect(machine, progress);
  // An agent checks everything when it starts. Otherwise its reports may predate the update. A halt cannot wait for that.
  const isCurrent = progress.isRebooted || progress.halt !== null;
  if (defect === null && (isCurrent || turn.isConfirmed("healthy", true, "health")))
    return turn.enter(progress, "return");
  const limitMs = settings.healthTimeoutS * 1000;
  const why = defect ?? turn.unconfirmed;
  if (why === null) return waiting("Checking its health.");
  if (!turn.isOverdue(progress, limitMs)) return waiting(`Waiting for it to be healthy. ${why}`);
  return turn.leave(progress, `${machine.name} is not healthy after ${duration(limitMs)}. ${why}`);
}

function newDefect({ name, isReporting, standing, defects }: Machine, progress: Progress): string | null {
  if (!isReporting) return `${name} is not reporting.`;
  if (standing === "unknown") return `${name} has not rejoined.`;
  return (
    Object.entries(defects).find(
      ([key, text]) => !progress.defects.includes(key) && !wasStoredAsText(progress.defects, text),
    )?.[1] ?? null
  );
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
  return turn.leave(progress, [progress.halt, `The return failed. ${next.text}`].join(" ").trim());
}

function returnAction(machine: Machine, { before }: Progress): Action | null {
  if (!canDrain(machine) || before === "out") return null;
  if (before === "suspended") return "wlbs.suspend";
  return machine.role === "wlbs" ? "wlbs.start" : "mscs.resume";
}

export function verify(turn: Turn, progress: Progress): Decision {
  const { machine, settings } = turn.input;
  const { halt, isCanceled, notes } = progress;
  const end = (state: "done" | "failed" | "canceled", ...sentences: string[]): Decision => {
    return { kind: "end", state, message: [...notes, ...sentences].join(" "), isLeftOut: false };
  };
  const isBack = progress.before !== "serving" || machine.standing === "serving";
  if (isBack && halt !== null) return end("failed", halt, backText(turn, progress));
  const fault = turn.newFaults(progress.known)[0]?.text ?? null;
  if (fault !== null && turn.hasHeld("fault", true, graceMs))
    return end("failed", fault, backText(turn, progress));
  const missing = isBack ? (fault ?? shortfall(turn, progress)) : `${machine.name} is not in service yet.`;
  if (turn.isConfirmed("done", turn.hasHeld("steady", missing === null, steadyMs), "state"))
    return isCanceled
      ? end(
          "canceled",
          notes.length > 0 ? "Canceled." : "Canceled before any change.",
          backText(turn, progress),
        )
      : end("done", backText(turn, progress));
  const limitMs = settings.healthTimeoutS * 1000;
  const why = missing ?? turn.unconfirmed;
  if (why === null) return waiting("Checking that everything stays healthy.");
  if (!turn.isOverdue(progress, limitMs)) return waiting(`Returning it. ${why}`);
  const late = `${machine.name} is not healthy ${duration(limitMs)} after its return. ${why}`;
  return turn.leave(progress, halt === null ? late : `${halt} ${late}`);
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
  return service ? turn.enter(progress, "withdraw", { halt: serviceSentence(service) }) : null;
}

export function withdraw(turn: Turn, progress: Progress): Decision {
  const isOver = turn.input.machine.standing !== "serving" || turn.isOverdue(progress, reconnectMs);
  if (isOver) return turn.leave(progress, `${progress.halt}${turn.lastFailure}`);
  return turn.send("wlbs.drainstop") ?? waiting("Its clients fail. Taking it out of service.");
}

/** What the machine did before and does not do yet. */
function shortfall(turn: Turn, progress: Progress): string | null {
  const { fleet, machine } = turn.input;
  const failing = servicesOf(fleet, machine).flatMap(({ id, nodes }) => {
    const own = nodes.find(({ node }) => node === machine.name);
    const isShort = progress.worked.includes(id) && own && own.health !== "works" && own.health !== "off";
    return isShort ? [`${machine.name} does not serve ${id} (${own.detail}).`] : [];
  });
  const unprotected = pairsOf(fleet, machine)
    .filter(
      ({ protection }) =>
        progress.before === "serving" && !protection.isProtected && !protection.awaitsUpgrade,
    )
    .map(unprotectedText);
  return newDefect(machine, progress) ?? failing[0] ?? turn.unserved(progress) ?? unprotected[0] ?? null;
}

function backText({ input: { fleet, machine } }: Turn, { before }: Progress): string {
  const { name, role } = machine;
  if (!canDrain(machine)) return role === null ? `${name} is reporting.` : `${name} is in service.`;
  if (before !== "serving") return `${name} stays out of service, as before.`;
  const places = pairsOf(fleet, machine).flatMap(({ name: pair, nodes, view }) =>
    nodes.flatMap((node) => {
      const groups = view?.groups.filter(({ owner }) => owner === node.name).map((group) => group.name) ?? [];
      return groups.length === 0 ? [] : [`${node.name} runs ${serviceList(pair, groups)}.`];
    }),
  );
  const unfinished = pairsOf(fleet, machine)
    .filter(({ protection }) => protection.awaitsUpgrade)
    .map(unprotectedText);
  return [`${name} is back in service.`, ...places, ...unfinished].join(" ");
}
