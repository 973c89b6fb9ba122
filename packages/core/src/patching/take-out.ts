/** The first phases of a machine in a patch run: the last check, and the drain. */
import { type Message, paragraph, type Refusal } from "../fleet/index.ts";
import { failsFromOutside } from "../services/index.ts";
import { workerFinishMaxMs } from "../wlbs/index.ts";
import { baselineOf } from "./faults.ts";
import { canDrain, groupsOn, servicesOf, takesClients } from "./fleet.ts";
import { say } from "./messages.ts";
import { disruptionOf, obstacleTo } from "./obstacles.ts";
import type { Decision, Progress } from "./progress.ts";
import { blocked, ended, graceMs, outageMs, reconnectMs, type Turn, waiting } from "./turn.ts";

/** `stricter` is a further reason not to take the machine now. */
export function check(turn: Turn, stricter: Message<Refusal> | null = null): Decision {
  const { fleet, machine, settings, known, now, watchedSince, isHeld } = turn.input;
  if (isHeld) return ended("pending", say("not-started"));
  if (turn.refusal !== null) return ended("refused", turn.refusal);
  const refusal = stricter ?? obstacleTo(fleet, machine, disruptionOf(settings));
  const worse = known && turn.newFaults(known)[0]?.text;
  const obstacle = refusal
    ? paragraph(say("unsafe", refusal), say("fix", refusal))
    : worse && paragraph(say("worse"), worse);
  const next = obstacle ? blocked(obstacle) : settings.update === "manual" ? null : turn.send("patch.check");
  if (next?.kind === "wait" && now - watchedSince >= reconnectMs) return ended("refused", next.text);
  return next ?? { kind: "store", progress: firstProgress(turn) };
}

function firstProgress({ input: { fleet, machine, now } }: Turn): Progress {
  const worked = servicesOf(fleet, machine).filter(({ nodes }) =>
    nodes.some(({ node, health }) => node === machine.name && health === "works"),
  );
  return {
    phase: "drain",
    since: now,
    isUnderway: false,
    before: machine.standing === "draining" ? "out" : machine.standing,
    ...baselineOf(fleet, machine),
    worked: worked.map(({ id }) => id),
    owned: worked.filter((service) => takesClients(service, machine)).map(({ id }) => id),
    defects: [],
    ...(machine.cutOffs && { cutOffs: machine.cutOffs.map(({ key }) => key) }),
    bootId: null,
    isRebooted: false,
    notes: [],
    halt: null,
    isCanceled: false,
  };
}

/** Nothing has changed on the machine yet, so every halt returns it at once. */
export function drain(turn: Turn, progress: Progress): Decision {
  const { machine, settings, isCanceled } = turn.input;
  const giveUp = (halt: Message): Decision => turn.enter(progress, "return", { halt });
  if (progress.halt !== null) return turn.enter(progress, "return");
  if (isCanceled) return turn.enter(progress, "return", { isCanceled });
  if (turn.refusal !== null) return giveUp(turn.refusal);
  const hazard = turn.hazard(progress);
  if (hazard !== null && turn.hasHeld("hazard", true, graceMs)) return giveUp(hazard);
  if (turn.hasHeld("needed", isOnlyHostLeft(turn, progress), outageMs))
    return giveUp(hazard ?? say("only-host", machine));
  const pending = drainStep(turn, progress);
  const obstacle = hazard ?? turn.unserved(progress);
  // The probes of a host can change when it gives up its virtual IPs.
  const depth = machine.role === "wlbs" ? "health-now" : "state";
  if (turn.isConfirmed("drained", pending === null, depth) && obstacle === null) {
    const defects = Object.keys(machine.defects);
    const notes = (machine.cutOffs ?? []).flatMap(({ key, text }) =>
      progress.cutOffs?.includes(key) ? [] : say("work-cut", text),
    );
    return turn.enter(progress, settings.update === "manual" ? "manual" : "update", { defects, notes });
  }
  const limitMs = settings.drainTimeoutS * 1000 + (awaitsWorkers(turn) ? workerFinishMaxMs : 0);
  const why = obstacle ?? turn.unconfirmed;
  const next = pending ?? (why === null ? null : waiting(why));
  if (next === null) return waiting(say("drained"));
  if (next.kind === "wait" && turn.isOverdue(progress, limitMs + reconnectMs))
    return giveUp(paragraph(say("drain-overdue", machine.name, limitMs), next.text));
  return next;
}

/** Whether a worker is stopping, or has only just stopped, so that its next host still has to start it. */
function awaitsWorkers(turn: Turn): boolean {
  const isStopping = turn.input.machine.stoppingWorkers !== undefined;
  const wasStopping = isStopping || turn.input.watch.streaks["workers"] !== undefined;
  turn.hasHeld("workers", wasStopping, 0);
  return wasStopping && !turn.hasHeld("workers-stopped", !isStopping, reconnectMs);
}

/** With no host left to report it, an outage shows only as unknown, which is no reason to wait. */
function isOnlyHostLeft(turn: Turn, progress: Progress): boolean {
  const { fleet, machine } = turn.input;
  const isTakenOut =
    machine.role === "wlbs" && progress.before === "serving" && machine.standing !== "serving";
  const hasReconnected = turn.isOverdue(progress, 0);
  return (
    isTakenOut && hasReconnected && !machine.peers.some((peer) => fleet.machine(peer)?.standing === "serving")
  );
}

/** Null once the machine is out of service. */
function drainStep(turn: Turn, progress: Progress): Decision | null {
  const { fleet, machine, settings, now } = turn.input;
  const { name, role, standing, openConnections } = machine;
  const failure = firstFailure(turn, progress);
  if (standing === "unknown") return blocked(say("state-unknown", name));
  if (!canDrain(machine) || standing === "out") return null;
  // A suspended host would start after a reboot, but a stopped one stays stopped.
  if (standing === "suspended") return turn.send("wlbs.resume") ?? waiting(say("stopping-suspended"));
  if (standing === "draining") {
    if (role === "mscs") return waiting(say("moving-groups", machine, groupsOn(fleet, machine)));
    const isCutting =
      progress.before === "serving" && now - progress.since >= settings.drainTimeoutS * 1000 - 2_000;
    if (isCutting && openConnections > 0 && progress.notes.length === 0)
      return turn.note(progress, { notes: [say("connections-cut", openConnections)] });
    if (machine.stoppingWorkers) return waiting(say("workers-left", machine.stoppingWorkers));
    return waiting(say("connections-left", openConnections));
  }
  const sending =
    progress.before === "serving" && turn.send(role === "wlbs" ? "wlbs.drainstop" : "mscs.pause");
  if (sending) return sending;
  return turn.hasHeld("undrained", true, graceMs)
    ? turn.leave(progress, failure ?? say("drain-canceled", name))
    : waiting(say("draining"));
}

/** A drain is undone if it makes the outside checks fail. That can be too brief to count as an outage. */
function firstFailure(turn: Turn, { served }: Progress): Message | null {
  const { fleet, machine, watch } = turn.input;
  const failing = servicesOf(fleet, machine).find(
    (each) => served.includes(each.id) && failsFromOutside(each),
  );
  const failure = watch.streaks["failure"]?.text ?? (failing ? say("service", failing) : null);
  return turn.firstText("failure", failure, 0);
}
