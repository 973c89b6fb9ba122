/** Decides why a backup, a restore, a new copy of the source or a cutover is not started. */
import type { FindingMessage } from "../../fixes/finding.ts";
import { fixBy, fixWith, showProblems } from "../../fixes/fix.ts";
import { createRefusal, defineMessages, type Refusal, render } from "../../fleet/index.ts";
import { utcSecond } from "../../format/format.ts";
import { foreignFix } from "../backups/stanzas.ts";
import { followersOf } from "../live/instances.ts";
import { type Database, type LiveDatabase, ownDataNode } from "./database.ts";

export interface NamedJob {
  id: string;
  /** For example "deployment 5e2b004b by Ada". */
  label: string;
}

/** The state in which a request finds a database. */
export interface DatabaseSituation {
  database: Database;
  live: LiveDatabase | null;
  /** The job that holds or waits for the pair's lock. */
  lockHolder: NamedJob | null;
  isOnline(node: string): boolean;
  /** Its agent cannot restore exactly, or compare itself with a source. */
  isOutdated(node: string): boolean;
}

const names = ({ pair, group }: Database): { cluster: string; group: string } => ({
  cluster: pair.cluster,
  group: group.name,
});

export const databaseObjection = defineMessages({
  busy: (holder: NamedJob) => ({
    message: `It must wait for ${holder.label}.`,
    ...fixBy("Wait for that job, or cancel it", { kind: "show", what: "job", name: holder.id }),
  }),
  "no-backups": (database: Database) => ({
    message: "Bulkhead does not take its backups.",
    ...fixWith`${{ kind: "database", verb: "setUp", ...names(database) }}.`,
  }),
  "no-source": () => ({
    message: "It follows no other server.",
    fix: "To move a database in, set follow on the resource in the fleet file.",
  }),
  unreachable: (node: string) => ({
    message: `${node} is not connected to the controller.`,
    fix: "Bring it back, or replace it.",
  }),
  "old-agent": (node: string) => ({
    message: `The agent on ${node} is too old.`,
    ...fixWith`${{ kind: "updateAgent", node }}.`,
  }),
  "no-report": () => ({
    message: "The pair has no quorum, or its nodes are not reporting.",
    ...fixBy("Find the cause", showProblems),
  }),
  maintenance: (cluster: string) => ({
    message: "The pair is in maintenance mode.",
    ...fixWith`${{ kind: "pair", verb: "maintenanceOff", cluster }} first.`,
  }),
  "node-not-up": (node: string, state: string) => ({
    message: `${node} is ${state}, and the job needs both nodes.`,
    fix: state === "paused" ? "Resume it first." : "Bring it back first.",
  }),
  "no-primary": () => ({ message: "It has no running primary.", ...fixBy("Find the cause", showProblems) }),
  following: () => ({
    message: "It still follows its source.",
    fix: "Cut over first, or use the source's own backups.",
  }),
  "is-primary": (node: string) => ({
    message: `It follows no source any more: ${node} is its primary.`,
    fix: "Point its clients at it.",
  }),
  "has-own-data": (database: Database, node: string) => ({
    message: `It takes writes on ${node}, and a new copy would lack them.`,
    ...fixWith`If you no longer need these writes, ${{ kind: "group", verb: "offline", ...names(database) }} first.`,
  }),
  "source-down": () => ({
    message: "The source has no reachable primary, so the current copy may be the only one.",
    fix: "Start the source, or cut over to the current copy.",
  }),
  future: (at: number) => ({
    message: `${utcSecond(at)} is in the future.`,
    fix: "Name an earlier time, or none for the end of the archive.",
  }),
  unconfirmed: (id: string) => ({
    message: "A restore replaces its data, and was not confirmed.",
    fix: `Confirm it with the service's ID, ${id}.`,
  }),
  "not-planned": (message: string) => ({
    message,
    fix: "Check the time, the repository and its key, and try again.",
  }),
  "no-room": (node: string, shortage: string) => ({
    message: `${node} could not copy the restored data. ${shortage}`,
    fix: "Both nodes keep their current data, so each needs room for a second copy.",
  }),
  "other-stanza": (id: string, stanza: string) => ({
    message: `The newest backups in its repository are in the stanza ${stanza}.`,
    fix: foreignFix(id, stanza),
  }),
  "kept-offline": (job: NamedJob) => ({
    message: `Its data is being replaced by ${job.label}, which brings it online afterward.`,
    ...fixBy("Wait for that job", { kind: "show", what: "job", name: job.id }),
  }),
});

/** `what` completes "ID cannot be". */
export function databaseJobRefusal(id: string, what: string, why: FindingMessage): Refusal {
  const { message: reason, ...fix } = render(why);
  return createRefusal("B-database-job", [["group", id]], {
    message: `${id} cannot be ${what}`,
    reason,
    ...fix,
  });
}

export function refuseOffline(
  { isOnline }: DatabaseSituation,
  nodes: readonly string[],
): FindingMessage | null {
  const offline = nodes.find((node) => !isOnline(node));
  return offline === undefined ? null : databaseObjection("unreachable", offline);
}

export function refuseOutdated(
  { database, isOutdated }: DatabaseSituation,
  machines: readonly string[] = database.nodes,
): FindingMessage | null {
  const outdated = machines.find(isOutdated);
  return outdated === undefined ? null : databaseObjection("old-agent", outdated);
}

/** A job that queued instead would act on a pair that has changed since the admin looked at it. */
export function refuseLocked({ lockHolder }: DatabaseSituation): FindingMessage | null {
  return lockHolder && databaseObjection("busy", lockHolder);
}

/** Null if Pacemaker can run commands, and these nodes take part. The database itself may be in any state. */
export function refuseUnready(situation: DatabaseSituation, nodes: readonly string[]): FindingMessage | null {
  const { database, live } = situation;
  if (!live) return refuseOffline(situation, nodes) ?? databaseObjection("no-report");
  if (live.view.isMaintenance) return databaseObjection("maintenance", database.pair.cluster);
  const out = live.view.nodes.find(({ name, state }) => nodes.includes(name) && state !== "up");
  return (
    refuseOffline(situation, nodes) ?? (out ? databaseObjection("node-not-up", out.name, out.state) : null)
  );
}

/** `otherJob` is backing up or replacing the same database. */
export function refuseBackup(situation: DatabaseSituation, otherJob: NamedJob | null): FindingMessage | null {
  const { database, live } = situation;
  const machine = database.group.backup?.machine;
  if (!machine) return databaseObjection("no-backups", database);
  if (otherJob) return databaseObjection("busy", otherJob);
  if (!live) return databaseObjection("no-report");
  if (live.primary === null)
    return databaseObjection(followersOf(live.group).length > 0 ? "following" : "no-primary");
  return refuseOffline(situation, [machine, live.primary]);
}

/** `otherStanza` has newer backups than the database's own. */
export function refuseRestore(
  situation: DatabaseSituation,
  { at, now, otherStanza }: { at: number | null; now: number; otherStanza: string | null },
): FindingMessage | null {
  const { database, live } = situation;
  if (!database.group.backup?.machine) return databaseObjection("no-backups", database);
  if (at !== null && at > now) return databaseObjection("future", at);
  const unready = refuseUnready(situation, database.nodes) ?? refuseOutdated(situation);
  if (unready) return unready;
  if (otherStanza !== null) return databaseObjection("other-stanza", database.id, otherStanza);
  return live && followersOf(live.group).length > 0 ? databaseObjection("following") : null;
}

/** A plan may be made while the database takes writes, so that a refusal need not cost its clients anything. */
export function refuseFollow(
  situation: DatabaseSituation,
  { isPlan }: { isPlan: boolean },
): FindingMessage | null {
  const { database, live } = situation;
  if (!database.resource.follow) return databaseObjection("no-source");
  const unready =
    refuseLocked(situation) ?? refuseUnready(situation, database.nodes) ?? refuseOutdated(situation);
  const writer = isPlan ? undefined : ownDataNode(live);
  return unready ?? (writer === undefined ? null : databaseObjection("has-own-data", database, writer));
}

/** Null while the database has only a copy of its source. */
export function refuseUnlessFollowing({ database, live }: DatabaseSituation): FindingMessage | null {
  if (!database.resource.follow) return databaseObjection("no-source");
  const writer = ownDataNode(live);
  return writer === undefined ? null : databaseObjection("is-primary", writer);
}
