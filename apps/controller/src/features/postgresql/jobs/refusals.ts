/** Why a database job is not started. */
import { foreignFix } from "@bulkhead/core/doctor";
import { createRefusal, defineMessages, type Message, type Refusal, render } from "@bulkhead/core/fleet";
import { utcSecond } from "@bulkhead/core/format";
import { fixBy, fixWith, showProblems, type WrittenFix } from "@bulkhead/core/problems";
import { jobLabel, type LockHolder } from "../../jobs/job-kind.ts";
import { type Database, observe, type Sources } from "../database.ts";

export type Objection = Message<WrittenFix & { reason: string }>;

const names = ({ pair, group }: Database): { cluster: string; group: string } => ({
  cluster: pair.cluster,
  group: group.name,
});

export const objection = defineMessages({
  busy: (holder: LockHolder) => ({
    reason: `It must wait for ${jobLabel(holder)}.`,
    ...fixBy("Wait for that job, or cancel it", { kind: "show", what: "job", name: holder.id }),
  }),
  "no-backups": (database: Database) => ({
    reason: "Bulkhead does not take its backups.",
    ...fixWith`${{ kind: "database", verb: "setUp", ...names(database) }}.`,
  }),
  "no-source": () => ({
    reason: "It follows no other server.",
    fix: "To move a database in, set follow on the resource in the fleet file.",
  }),
  unreachable: (node: string) => ({
    reason: `${node} is not connected to the controller.`,
    fix: "Bring it back, or replace it.",
  }),
  "old-agent": (node: string) => ({
    reason: `The agent on ${node} is too old.`,
    ...fixWith`${{ kind: "updateAgent", node }}.`,
  }),
  "no-report": () => ({
    reason: "The pair has no quorum, or its nodes are not reporting.",
    ...fixBy("Find the cause", showProblems),
  }),
  maintenance: (cluster: string) => ({
    reason: "The pair is in maintenance mode.",
    ...fixWith`${{ kind: "pair", verb: "maintenanceOff", cluster }} first.`,
  }),
  "node-not-up": (node: string, state: string) => ({
    reason: `${node} is ${state}, and the job needs both nodes.`,
    fix: state === "paused" ? "Resume it first." : "Bring it back first.",
  }),
  "no-primary": () => ({ reason: "It has no running primary.", ...fixBy("Find the cause", showProblems) }),
  following: () => ({
    reason: "It still follows its source.",
    fix: "Cut over first, or use the source's own backups.",
  }),
  "is-primary": (node: string) => ({
    reason: `It follows no source any more: ${node} is its primary.`,
    fix: "Point its clients at it.",
  }),
  "has-own-data": (database: Database, node: string) => ({
    reason: `It takes writes on ${node}, and a new copy would lack them.`,
    ...fixWith`If you no longer need these writes, ${{ kind: "group", verb: "offline", ...names(database) }} first.`,
  }),
  "source-down": () => ({
    reason: "The source has no reachable primary, so the current copy may be the only one.",
    fix: "Start the source, or cut over to the current copy.",
  }),
  future: (at: number) => ({
    reason: `${utcSecond(at)} is in the future.`,
    fix: "Name an earlier time, or none for the end of the archive.",
  }),
  unconfirmed: (id: string) => ({
    reason: "A restore replaces its data, and was not confirmed.",
    fix: `Confirm it with the service's ID, ${id}.`,
  }),
  "not-planned": (message: string) => ({
    reason: message,
    fix: "Check the time, the repository and its key, and try again.",
  }),
  "no-room": (node: string, shortage: string) => ({
    reason: `${node} could not copy the restored data. ${shortage}`,
    fix: "Both nodes keep their current data, so each needs room for a second copy.",
  }),
  "other-stanza": (id: string, stanza: string) => ({
    reason: `The newest backups in its repository are in the stanza ${stanza}.`,
    fix: foreignFix(id, stanza),
  }),
  "kept-offline": (job: LockHolder) => ({
    reason: `Its data is being replaced by ${jobLabel(job)}, which brings it online afterward.`,
    ...fixBy("Wait for that job", { kind: "show", what: "job", name: job.id }),
  }),
});

/** `what` completes "ID cannot be". */
export function refusalOf(id: string, what: string, why: Objection): Refusal {
  return createRefusal("B-database-job", [["group", id]], {
    message: `${id} cannot be ${what}`,
    ...render(why),
  });
}

export function checkAgents({ hub }: Sources, nodes: readonly string[]): Objection | null {
  const absent = nodes.find((node) => !hub.isOnline(node));
  return absent === undefined ? null : objection("unreachable", absent);
}

/** A job that queued instead would act on a pair that has changed since the admin looked at it. */
export function checkLock({ runner }: Sources, { pair, nodes }: Database): Objection | null {
  const holder = runner.lockHolder({ clusters: [pair.cluster], nodes });
  return holder && objection("busy", holder);
}

/** Pacemaker can run commands, and these nodes take part. The database itself may be in any state. */
export function checkPair(sources: Sources, database: Database, nodes: readonly string[]): Objection | null {
  const view = observe(sources, database)?.view;
  if (!view) return checkAgents(sources, nodes) ?? objection("no-report");
  if (view.isMaintenance) return objection("maintenance", database.pair.cluster);
  const out = view.nodes.find(({ name, state }) => nodes.includes(name) && state !== "up");
  return checkAgents(sources, nodes) ?? (out ? objection("node-not-up", out.name, out.state) : null);
}
