/** Decides whether and from which backup a node can restore a time, and what that restore would have. It changes no data. */
import { readdir } from "node:fs/promises";
import { dirname, join } from "node:path";
import { assert, type Repository as Place, render } from "@bulkhead/core/fleet";
import type { DatabaseAnswer, StoredBackup } from "@bulkhead/core/mscs";
import {
  chooseRestore,
  expectedBytes,
  findEnd,
  majorAt,
  pgBackRestOptionsFor,
  type RestoreChoice,
  type RestoreRequest,
} from "@bulkhead/core/mscs/database-agent";
import type { Execute } from "@bulkhead/runtime";
import type { BackupContext } from "../backups/context.ts";
import { writeMark } from "../backups/mark.ts";
import { askPgBackRest, exists, readControl, type Stanza } from "../backups/programs.ts";
import { type ArchiveCache, Repository, readStanza } from "../backups/repository.ts";
import { checkRoom, sizeOfData } from "../backups/room.ts";
import type { Installation } from "../server/layout.ts";
import { type LocalServer, queryLocally } from "../server/psql.ts";
import { stagingOf } from "./staging.ts";

/** The WAL can continue for hours without a commit, and an admin is waiting for the plan. */
const searchMs = 15_000;

/** Rejects with the reason. `archiveMore` makes the primary archive its WAL up to the present, and resolves with false if it cannot. */
export async function choose(
  repository: Repository,
  request: RestoreRequest & Pick<Installation, "major">,
  archiveMore?: (systemId: string) => Promise<boolean>,
): Promise<RestoreChoice> {
  const archives = await repository.archives(request.major, { needsNewest: request.at === null });
  const choice = await repository.read(chooseRestore(archives, request));
  if (!("objection" in choice)) return choice;
  const newest = archives.at(-1);
  assert(newest, "the repository has an archive of this version");
  if (choice.isAfterEnd && (await archiveMore?.(newest.systemId))) return choose(repository, request);
  throw new Error(render(choice.objection));
}

export async function hasTablespaces(
  stanza: Stanza,
  data: string,
  { label }: StoredBackup,
): Promise<boolean> {
  const details = await askPgBackRest(stanza, ["--output=json", `--set=${label}`, "info"]);
  const [{ backup }] = JSON.parse(details) as [{ backup: { tablespace?: unknown[] | null }[] }];
  const own = await readdir(join(data, "pg_tblspc")).catch(() => []);
  return own.length > 0 || backup.some(({ tablespace }) => tablespace?.length);
}

export const tablespacesError = (): Error =>
  new Error(
    "The database has tablespaces, which Bulkhead cannot set aside. Restore it with pgBackRest: see docs/guides/pgbackrest.md.",
  );

const dependentsSql = `SELECT json_build_object(
  'slots', ARRAY(SELECT slot_name FROM pg_replication_slots WHERE NOT temporary AND slot_name <> 'bulkhead' ORDER BY 1 LIMIT 100),
  'subscriptions', ARRAY(SELECT json_build_object('name', subname, 'database', datname)
    FROM pg_subscription JOIN pg_database d ON d.oid = subdbid ORDER BY subname LIMIT 100))`;

type Plan = DatabaseAnswer<"planRestore">;
type Dependents = Pick<Plan, "slots" | "subscriptions">;

/** A restore must also work while the server is down. */
export function readDependents(run: Execute, server: LocalServer): Promise<Dependents> {
  return queryLocally<Dependents>(run, server, dependentsSql).catch(() => ({
    slots: null,
    subscriptions: null,
  }));
}

export async function planRestore(
  host: BackupContext,
  { place, installation, cache }: { place: Place; installation: Installation; cache: ArchiveCache },
  { isTrial, ...request }: RestoreRequest & { isTrial: boolean },
): Promise<Plan> {
  const { run, paths } = host;
  const { data, programs, major } = installation;
  const stanza = { run, paths, stanza: place.stanza };
  const repository = new Repository(stanza, cache);
  const archiveMore = async (systemId: string): Promise<boolean> =>
    (await readControl(run, programs, data))("Database system identifier") === systemId &&
    (await writeMark(host, place, installation)).isArchived;
  const stored = request.at === null ? [] : await readStanza(stanza);
  const then = majorAt(stored, request.at);
  if (then !== major && majorAt(stored, null) === major)
    throw new Error(
      `The database had PostgreSQL ${then} at that time. Start it with bulkhead database copy, and bring its data back with bulkhead database recover.`,
    );
  const choice = await choose(repository, { ...request, major }, (id) => archiveMore(id).catch(() => false));
  const [backup] = choice.backups;
  if (backup === undefined) throw new Error("No backup leads to that time.");
  if ((await hasTablespaces(stanza, data, backup)) && !isTrial) throw tablespacesError();
  const expected = expectedBytes(choice, backup, await sizeOfData(run, data));
  // If an earlier attempt has left a copy, the free space is checked later, after that copy has been removed.
  if (!isTrial && !(await exists(run, join(stagingOf(data), "data"))))
    await checkRoom(dirname(data), expected);
  const signal = AbortSignal.timeout(searchMs);
  const end = await repository.read(findEnd(choice), signal).catch((error: unknown) => {
    if (!signal.aborted) throw error;
    return null;
  });
  const server = { programs, port: place.port, socketDirectory: paths.sockets };
  const dependents = await readDependents(run, server);
  return {
    backup: backup.label,
    backupAt: backup.finishedAt,
    isDamaged: backup.isDamaged,
    bytes: backup.bytes,
    expectedBytes: expected,
    dataDir: data,
    // The end of the archive moves on until the service is offline.
    lastCommitAt: request.at !== null && end?.lastCommitAt ? Math.floor(end.lastCommitAt) : null,
    copyOptions: end && pgBackRestOptionsFor(choice, end, backup),
    ...dependents,
  };
}
