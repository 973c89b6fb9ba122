/** Says what a restore loses and keeps, before the admin confirms it. */
import { defineMessages, formatList, render } from "../../fleet/index.ts";
import { plural, utcSecond } from "../../format/format.ts";
import type { DatabaseAnswer } from "../databases/messages.ts";

export interface PlannedRestore {
  id: string;
  /** Null for the end of the archive. */
  at: number | null;
  /** The node that restores the backup, and its answer. */
  node: string;
  answer: DatabaseAnswer<"planRestore">;
  isServing: boolean;
  /** The latest releases, newest first. */
  releases: readonly { startedAt: number; finishedAt: number | null }[];
  /** The databases that have unlogged tables. */
  unloggedIn: string[];
}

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
  "dependents-unknown": (node: string) =>
    `The replication slots and subscriptions are unknown, because the server on ${node} did not list them. Any slot is lost, and any subscription loses the changes since then.`,
  unlogged: (databases: string[]) => `The unlogged tables in ${formatList(databases)} are emptied.`,
  interrupts: (id: string, node: string) =>
    `${id} keeps running while the backup is restored on ${node}. Its clients are then disconnected while the data is switched.`,
  keeps: (dataDir: string) =>
    `Both nodes keep their current data in ${dataDir}.old-TIME until you remove it.`,
  unprotected: () => "The pair is not protected until the other node has copied the restored data.",
});

export function restoreConsequences({
  id,
  at,
  node,
  answer,
  isServing,
  releases,
  unloggedIn,
}: PlannedRestore): string[] {
  const { backup, isDamaged, lastCommitAt, dataDir, slots, subscriptions } = answer;
  const undone = releases
    .filter(({ finishedAt }) => at !== null && (finishedAt === null || finishedAt > at))
    .map(({ startedAt }) => startedAt)
    .reverse();
  const subscribed = subscriptions?.map(({ name, database }) => `${name} in ${database}`) ?? [];
  return [
    say("loses", id, at),
    lastCommitAt !== null && say("last-commit", lastCommitAt),
    isDamaged && say("damaged", backup),
    undone.length > 0 && say("releases", undone),
    (slots === null || subscriptions === null) && say("dependents-unknown", node),
    slots !== null && slots.length > 0 && say("slots", slots),
    subscribed.length > 0 && say("subscriptions", subscribed),
    unloggedIn.length > 0 && say("unlogged", unloggedIn),
    isServing && say("interrupts", id, node),
    say("keeps", dataDir),
    say("unprotected"),
  ].flatMap((message) => (message ? render(message) : []));
}
