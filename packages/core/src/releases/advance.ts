/** Decides the next thing that a release does with one host. The drain, the return and the last check are those of a patch run. */
import { paragraph, pollPauseMs, verbatim } from "../fleet/index.ts";
import { noteOutage, takeTurn } from "../patching/advance.ts";
import { giveBack, newDefect, noteFailingClients, verify, withdraw } from "../patching/bring-back.ts";
import { baselineOf, nodeFaultKeys } from "../patching/faults.ts";
import { type Machine, type PatchFleet, servicesOf } from "../patching/fleet.ts";
import { say } from "../patching/messages.ts";
import type { Decision, Progress, Watch } from "../patching/progress.ts";
import { check, drain } from "../patching/take-out.ts";
import { blocked, ended, reconnectMs, type Turn, type TurnInput, waiting } from "../patching/turn.ts";
import { gate, reasonToHalt } from "../patching/work.ts";
import { type ChangedHost, canHandOverWatch, findBrokenHost, hostsToWatch } from "./host-watch.ts";
import { sayRelease } from "./messages.ts";
import { hasVersion } from "./request.ts";
import { type ScriptReport, scriptFailure } from "./script-report.ts";
import { withoutWorkers } from "./workers.ts";

export interface Installation {
  /** Null restarts the application instead. */
  version: string | null;
  /** A host that has the version already is skipped. */
  isCatchUp: boolean;
  /** Null unless the node has just answered. */
  report: ScriptReport | null;
  /** Present in an undo: the host's step in the failed release. `isReturned`: that step finished. */
  undoes?: { progress: Progress; isReturned: boolean } | undefined;
  /** The hosts that the release has finished, in their order, and those that follow this one. Absent in a catch-up, an undo or a restart. */
  others?: { changed: readonly ChangedHost[]; waiting: readonly string[] } | undefined;
}

/** Shorter than in a patch run, because the probes run again before the host counts as healthy. */
const steadiness = { steadyMs: 2_000, depth: "health-now" } as const;
/** The next host's step runs this host's probes again, before it changes anything. */
const handedOver = { steadyMs: 0, depth: "state" } as const;

/** The release may have failed only because the application starts slowly, and the previous version is no faster. */
const undoHealthTimeoutS = 300;

/** Like `advance`. An undo ignores cancellation, and continues while clients fail. */
export function advanceRelease(
  progress: Progress | null,
  given: TurnInput,
  installation: Installation,
): { decision: Decision; watch: Watch } {
  const isUndo = installation.undoes !== undefined;
  const healthTimeoutS = Math.max(given.settings.healthTimeoutS, isUndo ? undoHealthTimeoutS : 0);
  const input = {
    ...given,
    settings: { ...given.settings, healthTimeoutS },
    fleet: isUndo ? withoutWorkers(withoutDownPeers(given)) : withoutDownPeers(given),
    known: null,
    isCanceled: given.isCanceled && !isUndo,
    isHeld: given.isCanceled && !isUndo,
  };
  const watched = hostsToWatch(installation.others?.changed ?? []);
  const { decision, watch } = takeTurn(progress, input, (turn) => {
    const halt = haltIfBroken(turn, progress, watched);
    if (!progress) return halt ?? begin(turn, installation);
    const outage = isUndo ? null : noteOutage(turn, progress);
    return noteFailingClients(turn, progress) ?? halt ?? outage ?? phase(turn, progress, installation);
  });
  const isProbing = decision.kind === "wait" && decision.observe === "health-now";
  return {
    decision: isProbing ? { ...decision, alsoProbe: watched.map(({ node }) => node) } : decision,
    watch,
  };
}

/** This host still has the previous version, and the clients need it back at once. */
function haltIfBroken(turn: Turn, progress: Progress | null, watched: ChangedHost[]): Decision | null {
  if (progress && (progress.phase !== "drain" || progress.halt !== null)) return null;
  const halt = findBrokenHost(turn.input.fleet, watched)?.text;
  if (!halt) return null;
  return progress ? turn.note(progress, { halt }) : ended("failed", halt);
}

/** Another host that goes down is skipped in its turn, and is no reason to undo the release. */
function withoutDownPeers({ fleet, machine }: TurnInput): PatchFleet {
  const services = fleet.services.map((service) => ({
    ...service,
    nodes: service.nodes.map((one) =>
      one.node !== machine.name && (one.health === "lost" || one.health === "silent")
        ? { ...one, health: "off" as const }
        : one,
    ),
  }));
  return { ...fleet, services };
}

function phase(turn: Turn, progress: Progress, installation: Installation): Decision {
  switch (progress.phase) {
    case "drain":
      return skipIfDown(turn, progress) ?? afterDrain(drain(turn, progress), progress, installation);
    case "update":
      return install(turn, progress, installation);
    case "return":
      return giveBack(turn, progress);
    case "verify": {
      const isHandedOver = canHandOverWatch(turn, progress, installation.others?.waiting ?? []);
      return abandon(turn, progress) ?? verify(turn, progress, isHandedOver ? handedOver : steadiness);
    }
    case "withdraw":
      return withdraw(turn, progress);
    default:
      return abandon(turn, progress) ?? awaitProbes(turn, progress, installation);
  }
}

function begin(turn: Turn, { version, isCatchUp, undoes }: Installation): Decision {
  const { fleet, machine, now, watchedSince } = turn.input;
  const { name } = machine;
  // A host that is still out of service needs no safety check.
  if (undoes && !undoes.isReturned && machine.standing !== "serving") {
    const fresh = { ...undoes.progress, ...undoBaseline(fleet, machine), notes: [], halt: null };
    return turn.enter(fresh, "update", { isCanceled: false, defects: excusedIn(undoes.progress) });
  }
  if (isCatchUp && version !== null && hasVersion(machine.installed, version))
    return ended("skipped", sayRelease("current", name));
  if (fleet.taken.has(name)) return ended("skipped", sayRelease("maintenance", name));
  const having = (health: string): string[] =>
    servicesOf(fleet, machine)
      .filter(({ nodes }) => nodes.some((one) => one.node === name && one.health === health))
      .map(({ id }) => id);
  // A host that its peers still hear may only be reconnecting.
  if (!machine.isReporting)
    return having("silent").length > 0 && now - watchedSince < reconnectMs && !turn.input.isHeld
      ? blocked(say("silent", name))
      : ended("skipped", sayRelease("down", name));
  const decision = check(turn);
  if (decision.kind !== "store") return decision;
  const { progress } = decision;
  return {
    ...decision,
    progress: { ...progress, failing: having("fails"), ...(undoes && undoBaseline(fleet, machine)) },
  };
}

/** Hosts that still have the bad version can fail at any time, which says nothing about this host's undo. */
function undoBaseline(fleet: PatchFleet, machine: Machine): ReturnType<typeof baselineOf> {
  const { known, served } = baselineOf(fleet, machine);
  return { known: [...new Set([...known, ...nodeFaultKeys(fleet, machine.peers)])], served };
}

/** The host has not been changed yet. It may have received its drain, and would then stay stopped when it is back. */
function skipIfDown(turn: Turn, progress: Progress): Decision | null {
  const { machine } = turn.input;
  if (!turn.hasHeld("down", !machine.isReporting, reconnectMs)) return null;
  return turn.leave(progress, sayRelease("down", machine.name), "skipped");
}

/** An undo only has to restore what the host did before the release. */
const excusedIn = ({ defects, failing = [] }: Progress): string[] => [...defects, ...failing];

/** A probe that failed in service must pass after the installation. One that fails only while the host is drained is checked after its return. */
function afterDrain(decision: Decision, { failing = [] }: Progress, { undoes }: Installation): Decision {
  if (decision.kind !== "store" || decision.progress.phase !== "update") return decision;
  const defects = undoes
    ? excusedIn(undoes.progress)
    : decision.progress.defects.filter((key) => !failing.includes(key));
  return { ...decision, progress: { ...decision.progress, defects, isChanged: true } };
}

function install(turn: Turn, progress: Progress, installation: Installation): Decision {
  const { machine, settings, now } = turn.input;
  const { version, report } = installation;
  const { name } = machine;
  if (report === null)
    return turn.hasHeld("silent", true, reconnectMs)
      ? turn.leave(progress, say("no-answer", name))
      : waiting(say("awaiting-answer", name));
  if (report.state === "absent" && !progress.isUnderway) return start(turn, progress, installation);
  if (report.state === "failed")
    return turn.leave(
      progress,
      paragraph(sayRelease("install-failed", name, version), scriptFailure(report)),
    );
  if (report.state === "absent" || report.state === "interrupted")
    return turn.leave(progress, sayRelease("install-interrupted", name, version));
  // Later decisions read the version from the host's inventory.
  if (report.state === "done" && (version === null || hasVersion(machine.installed, version)))
    return turn.enter(progress, "recover", { notes: [sayRelease("installed", version)] });
  if (!progress.isUnderway) return turn.enter(progress, "update", { isUnderway: true });
  // The node kills the script at its timeout, and reports that as a failure.
  const limitMs = settings.updateTimeoutS * 1000 + reconnectMs;
  if (turn.isOverdue(progress, limitMs))
    return turn.leave(progress, sayRelease("install-overdue", name, limitMs));
  // A node does not announce the end of its script.
  return { ...waiting(sayRelease("installing", version)), pauseMs: pollPauseMs(now - progress.since) };
}

function start(turn: Turn, progress: Progress, { version, undoes }: Installation): Decision {
  const { machine, isCanceled } = turn.input;
  if (isCanceled) return turn.enter(progress, "return", { isCanceled, isChanged: false });
  if (undoes && machine.standing !== "out" && machine.standing !== "unknown")
    return turn.enter(progress, "drain");
  const obstacle = undoes ? null : gate(turn, progress);
  const next = obstacle ?? turn.send("patch.start") ?? waiting(sayRelease("installing", version));
  const halt = reasonToHalt(turn, progress, next);
  if (halt === null) return next;
  return undoes
    ? turn.leave(progress, halt)
    : turn.enter(progress, "return", {
        notes: [sayRelease("not-installed", version)],
        halt,
        isChanged: false,
      });
}

/** Hands a changed host to the undo as it is, so that no client gets a version that is about to be removed. */
function abandon(turn: Turn, progress: Progress): Decision | null {
  const { isCanceled, isUndoable } = turn.input;
  if (!isUndoable || !progress.isChanged) return null;
  const halt = verbatim(progress.halt);
  if (halt) return turn.leave(progress, halt);
  return isCanceled ? turn.leave(progress, say("canceled"), "canceled") : null;
}

function awaitProbes(turn: Turn, progress: Progress, { undoes }: Installation): Decision {
  const { machine, settings } = turn.input;
  // Asked for even while a probe fails, because it also ends the host's hold after repeated failures.
  const hasRechecked = turn.isConfirmed("installed", true, "health");
  const defect = newDefect(machine, progress);
  if (turn.isConfirmed("healthy", defect === null, "health")) return turn.enter(progress, "return");
  const why = (hasRechecked ? defect : null) ?? turn.unconfirmed;
  if (why === null) return waiting(say("checking-health"));
  const limitMs = settings.healthTimeoutS * 1000;
  if (!turn.isOverdue(progress, limitMs)) return waiting(paragraph(say("awaiting-health"), why));
  const failure = paragraph(say("unhealthy", machine.name, limitMs), why);
  return undoes && canAwaitProbesStarted(machine, progress)
    ? turn.enter(progress, "return", { halt: paragraph(failure, sayRelease("serves-later")) })
    : turn.leave(progress, failure);
}

/** A started host gets no clients while its probes fail, and needs no admin once they pass. Other defects would reach clients. */
function canAwaitProbesStarted(machine: Machine, progress: Progress): boolean {
  const defects = [...progress.defects, ...(machine.probed ?? [])];
  return progress.before === "serving" && newDefect(machine, { ...progress, defects }) === null;
}
