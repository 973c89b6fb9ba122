/** Asks a node which backup a restore would start from, and says what the restore loses and keeps. */
import type { RestorePlan } from "@bulkhead/api";
import { defineMessages, formatList, type Message, render } from "@bulkhead/core/fleet";
import { plural, utcSecond } from "@bulkhead/core/format";
import { type DatabaseAnswer, followersOf, type RestoreRequest } from "@bulkhead/core/mscs";
import { askDatabase } from "../../nodes/ask-database.ts";
import { isWatchable } from "../backups/machines.ts";
import { type Database, observe, type Sources } from "../database.ts";
import { checkPair, type Objection, objection } from "../jobs/refusals.ts";

const timeoutMs = 120_000;

const say = defineMessages({
  loses: (id: string, at: number | null) =>
    at === null
      ? `Every database of ${id} goes back to the last commit in the archive. Commits that are not in the archive are lost.`
      : `Every database of ${id} goes back to ${utcSecond(at)}. All later commits are lost.`,
  "last-commit": (at: number) => `The last commit that it keeps is from ${utcSecond(at)}.`,
  damaged: (backup: string) =>
    `The backup ${backup} has damaged pages, and the restored data will have them too.`,
  releases: (times: number[]) =>
    `${plural(times.length, "release")} ran after that time, at ${formatList(times.map((at) => utcSecond(at)))}. Any migration of this database is undone, but the hosts keep their version. Release the version of that time, or run the migrations again.`,
  slots: (names: string[]) =>
    `Replication slots are lost: ${formatList(names)}. Create them again, and let their subscribers copy the data again.`,
  subscriptions: (names: string[]) =>
    `Subscriptions lose the changes since then, which their publishers don't send again: ${formatList(names)}. Drop each, empty its tables, and create it again.`,
  unlogged: (databases: string[]) => `The unlogged tables in ${formatList(databases)} are emptied.`,
  interrupts: (id: string, node: string) =>
    `${id} keeps running while the backup is restored on ${node}. Its clients are then disconnected while the data is switched.`,
  keeps: (dataDir: string) =>
    `Both nodes keep their current data in ${dataDir}.old-TIME until you remove it.`,
  unprotected: () => "The pair is not protected until the other node has copied the restored data.",
});

/** The releases, slots, subscriptions and unlogged tables that a restore affects. */
async function sideEffects(
  { db, live }: Sources,
  { node, group, at }: { node: string; group: string; at: number | null },
  { slots, subscriptions }: DatabaseAnswer<"planRestore">,
): Promise<Message[]> {
  const jobs = at === null ? [] : await db.jobs.list({ kind: "release", limit: 10, before: null });
  const releases = jobs
    .filter(({ finishedAt }) => (finishedAt ?? Number.MAX_VALUE) > (at ?? 0))
    .map(({ startedAt }) => startedAt)
    .reverse();
  const status = live.get(node)?.status;
  const servers = status?.service === "mscs" ? (status.mscs.readiness?.postgres ?? []) : [];
  const unlogged = servers.flatMap((server) => (server.group === group ? server.unloggedIn : []));
  return [
    releases.length > 0 && say("releases", releases),
    slots.length > 0 && say("slots", slots),
    subscriptions.length > 0 &&
      say(
        "subscriptions",
        subscriptions.map(({ name, database }) => `${name} in ${database}`),
      ),
    unlogged.length > 0 && say("unlogged", unlogged),
  ].filter((message) => message !== false);
}

/** `node` restores the backup. It is the primary if there is one, so that the newest data is the last to be set aside. */
export async function planRestore(
  sources: Sources,
  database: Database,
  { at, backup }: RestoreRequest,
): Promise<{ node: string; plan: RestorePlan } | Objection> {
  const { id, group, nodes, target } = database;
  if (!group.backup?.machine) return objection("no-backups", database);
  if (at !== null && at > sources.clock.nowMs()) return objection("future", at);
  const unready = checkPair(sources, database, nodes);
  if (unready) return unready;
  const old = nodes.find((one) => !isWatchable(sources, one));
  if (old !== undefined) return objection("old-agent", old);
  const other = sources.backups.otherStanzaOf(id);
  if (other !== null) return objection("other-stanza", id, other);
  const live = observe(sources, database);
  if (live && followersOf(live.group).length > 0) return objection("following");
  const node = live?.primary ?? nodes[0] ?? "";
  const answer = await askDatabase(
    sources,
    { node, timeoutMs },
    { ask: "planRestore", ...target, at, backup },
  );
  if (!answer.ok) return objection("not-planned", answer.message);
  const {
    backup: label,
    backupAt,
    bytes,
    expectedBytes,
    dataDir,
    isDamaged,
    lastCommitAt,
    copyOptions,
  } = answer.value;
  for (const peer of nodes.filter((one) => one !== node)) {
    const room = await askDatabase(sources, peer, { ask: "room", ...target, bytes: expectedBytes });
    if (!room.ok) return objection("not-planned", room.message);
    if (room.value.shortage !== null) return objection("no-room", peer, room.value.shortage);
  }
  const consequences = [
    say("loses", id, at),
    ...(lastCommitAt === null ? [] : [say("last-commit", lastCommitAt)]),
    ...(isDamaged ? [say("damaged", label)] : []),
    ...(await sideEffects(sources, { node, group: group.name, at }, answer.value)),
    ...(live?.primary ? [say("interrupts", id, node)] : []),
    say("keeps", dataDir),
    say("unprotected"),
  ];
  return {
    node,
    plan: {
      backup: label,
      backupAt,
      bytes,
      dataDir,
      lastCommitAt,
      copyOptions,
      consequences: consequences.map(render),
    },
  };
}
