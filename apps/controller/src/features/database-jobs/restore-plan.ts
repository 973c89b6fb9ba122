/** Asks a node which backup a restore would start from, and says what the restore loses and keeps. */
import type { RestorePlan } from "@bulkhead/api";
import { defineMessages, render } from "@bulkhead/core/fleet";
import { utcSecond } from "@bulkhead/core/format";
import { followersOf } from "@bulkhead/core/mscs";
import { askDatabase } from "../databases/ask.ts";
import { type Database, observe, type Sources } from "./database.ts";
import { checkPair, type Objection, objection } from "./refusals.ts";

const timeoutMs = 90_000;

const say = defineMessages({
  loses: (id: string, at: number | null) =>
    at === null
      ? `Every database of ${id} goes back to the last commit in the archive. Commits that are not in the archive are lost.`
      : `Every database of ${id} goes back to ${utcSecond(at)}. All later commits are lost.`,
  interrupts: (id: string, node: string) =>
    `${id} keeps running while the backup is restored on ${node}. Its clients are then disconnected while the data is switched.`,
  keeps: (dataDir: string) =>
    `Both nodes keep their current data in ${dataDir}.old-TIME until you remove it.`,
  unprotected: () => "The pair is not protected until the other node has copied the restored data.",
});

/** `node` restores the backup. It is the primary if there is one, so that the newest data is the last to be set aside. */
export async function planRestore(
  sources: Sources,
  database: Database,
  at: number | null,
): Promise<{ node: string; plan: RestorePlan } | Objection> {
  const { id, group, nodes, target } = database;
  if (!group.backup?.machine) return objection("no-backups", database);
  if (at !== null && at > sources.clock.nowMs()) return objection("future", at);
  const unready = checkPair(sources, database, nodes);
  if (unready) return unready;
  const live = observe(sources, database);
  if (live && followersOf(live.group).length > 0) return objection("following");
  const node = live?.primary ?? nodes[0] ?? "";
  const answer = await askDatabase(sources, { node, timeoutMs }, { ask: "planRestore", ...target, at });
  if (!answer.ok) return objection("not-planned", answer.message);
  const consequences = [
    say("loses", id, at),
    ...(live?.primary ? [say("interrupts", id, node)] : []),
    say("keeps", answer.value.dataDir),
    say("unprotected"),
  ];
  return { node, plan: { ...answer.value, consequences: consequences.map(render) } };
}
