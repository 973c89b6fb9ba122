/** Reads a repository, and decides whether and from which backup a restore can start. */
import { readdir, statfs } from "node:fs/promises";
import { dirname, join } from "node:path";
import { errorText } from "@bulkhead/core/fleet";
import { chooseRestore, type RestoreChoice, type Timeline, timelineOf } from "@bulkhead/core/mscs";
import { contentOfStanza, type StanzaContent } from "@bulkhead/core/mscs/pgbackrest";
import type { Installation } from "./context.ts";
import { askPgBackRest, exists, type Stanza } from "./programs.ts";

const megabyte = 1024 * 1024;
/** For the WAL that is replayed, and for the machine's other work. */
const spareBytes = 512 * megabyte;

export async function readStanza(stanza: Stanza): Promise<StanzaContent> {
  const content = await askPgBackRest(stanza, ["--output=json", "info"])
    .then(contentOfStanza)
    .catch(errorText);
  if (typeof content === "string")
    throw new Error(
      `The backup repository cannot be read. Check that it is reachable, and that the encryption key is the one it was created with. pgBackRest reports: ${content.replaceAll(/[^!-~]+/g, " ").slice(0, 300)}`,
    );
  if (content === null || content.backups.length === 0)
    throw new Error(`The stanza ${stanza.stanza} has no backup. Take one first.`);
  return content;
}

export async function readTimelines(
  stanza: Stanza,
  { archive, backups }: StanzaContent,
): Promise<(Timeline & { archivedAt: number })[]> {
  const listing = await askPgBackRest(stanza, ["--output=json", "--filter=\\.history$", "repo-ls", archive]);
  const oldest = Math.min(...backups.map(({ lastSegment }) => timelineOf(lastSegment)));
  const timelines = [];
  for (const [name, { time }] of Object.entries(JSON.parse(listing) as Record<string, { time?: number }>)) {
    if (!/^[0-9A-F]{8}\.history$/.test(name) || time === undefined || timelineOf(name) < oldest) continue;
    const history = await askPgBackRest(stanza, ["repo-get", `${archive}/${name}`]);
    timelines.push({ id: timelineOf(name), history, archivedAt: time * 1000 });
  }
  return timelines;
}

export async function checkRoom(directory: string, bytes: number): Promise<void> {
  const { bavail, bsize } = await statfs(directory);
  const [needed, free] = [
    Math.ceil((bytes * 1.1 + spareBytes) / megabyte),
    Math.floor((bavail * bsize) / megabyte),
  ];
  if (free < needed)
    throw new Error(
      `The restore needs ${needed} MB in ${directory}, but only ${free} MB are free. Free up space or enlarge the disk.`,
    );
}

export const stagingOf = (data: string): string => `${data}.bulkhead-restore`;

/** Rejects with the reason why this node cannot restore that time. It changes nothing. */
export async function planRestore(
  stanza: Stanza,
  { data, major }: Installation,
  at: number | null,
): Promise<RestoreChoice> {
  const content = await readStanza(stanza);
  if (content.major !== major)
    throw new Error(
      `The backups are of PostgreSQL ${content.major}, but this node has version ${major}. Install version ${content.major} on both nodes.`,
    );
  const choice = chooseRestore(content.backups, await readTimelines(stanza, content), at);
  if (choice === null) {
    const oldest = new Date(Math.min(...content.backups.map(({ finishedAt }) => finishedAt)) + 1_000);
    throw new Error(`No backup leads to that time. The oldest backup finished at ${oldest.toISOString()}.`);
  }
  const details = await askPgBackRest(stanza, ["--output=json", `--set=${choice.backup.label}`, "info"]);
  const [{ backup }] = JSON.parse(details) as [{ backup: { tablespace?: unknown[] | null }[] }];
  const tablespaces = await readdir(join(data, "pg_tblspc")).catch(() => []);
  if (tablespaces.length > 0 || backup.some(({ tablespace }) => tablespace?.length))
    throw new Error(
      "The database has tablespaces, which Bulkhead cannot set aside. Restore it with pgBackRest: see docs/guides/pgbackrest.md.",
    );
  // If an earlier attempt has left a copy, the free space is checked later, after that copy has been removed.
  if (!(await exists(stanza.run, join(stagingOf(data), "data"))))
    await checkRoom(dirname(data), choice.backup.bytes);
  return choice;
}
