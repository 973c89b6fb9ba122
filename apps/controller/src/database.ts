/**
 * Takes the database, the embedded one or the one whose URL was given, for this controller alone; then brings it to this
 * version's schema, and works in it as a role that cannot touch the audit log.
 */
import { join } from "node:path";
import {
  CannotDecrypt,
  type Claim,
  claimDatabase,
  type Db,
  type FleetTies,
  type Holder,
  migrate,
  NewerDatabase,
  openDatabase,
  prepareRuntimeRole,
  readTies,
  runningPostgres,
  runtimeUrl,
  startEmbeddedPostgres,
} from "@bulkhead/db";
import type { Logger } from "@bulkhead/runtime";
import { CannotStart } from "./cannot-start.ts";
import { derivedKey, readIfPresent, type Secrets } from "./secrets.ts";
import { makeDirectory } from "./system-faults.ts";

export interface DatabaseOptions {
  dataDir: string;
  /** Null = embedded. */
  databaseUrl: string | null;
  /** False = an embedded one that is faster, and worthless after a loss of power: for tests. */
  isDurable?: boolean;
  /** How long to wait for a controller that is ending. */
  patienceMs?: number;
  log: Logger;
  onDatabaseLost(loss: DatabaseLoss): void;
}

export interface DatabaseLoss {
  message: string;
  /** Another controller works in it: from now on every write of ours would be wrong. */
  isTaken: boolean;
}

/** Ours, and not changed yet. */
export interface TakenDatabase {
  /** As its owner, with password. */
  url: string;
  ties: FleetTies;
  isRecent: Claim["isRecent"];
  open(secrets: Secrets): Promise<Db>;
  close(): Promise<void>;
}

export async function takeDatabase(options: DatabaseOptions): Promise<TakenDatabase> {
  const server = await startServer(options);
  const undo: (() => Promise<unknown>)[] = [() => server.stop()];
  const close = async () => {
    for (const step of undo.splice(0).reverse()) await step();
  };
  const guarded = async <T>(work: () => Promise<T>): Promise<T> => {
    try {
      return await work();
    } catch (error) {
      await close();
      throw explained(error, options.databaseUrl);
    }
  };
  return await guarded(async () => {
    const claim = await claimFor(server.url, options);
    undo.push(() => claim.release());
    const open = async (secrets: Secrets) => {
      const db = await prepare(server.url, { ...options, secrets, claim });
      undo.push(() => db.close());
      await db.encryptCredentials();
      return db;
    };
    const ties = await readTies(server.url);
    return {
      url: server.url,
      ties,
      isRecent: () => claim.isRecent(),
      open: (secrets) => guarded(() => open(secrets)),
      close,
    };
  });
}

async function claimFor(url: string, { log, onDatabaseLost, patienceMs }: DatabaseOptions): Promise<Claim> {
  const claim = await claimDatabase(url, {
    ...(patienceMs === undefined ? {} : { patienceMs }),
    onLost: ({ who }) =>
      onDatabaseLost({
        isTaken: true,
        message: `Another controller has taken over (${who}): start this one again, and it becomes a standby.`,
      }),
    onRetaken: () => log.warn({}, "the connection that holds the database broke; it is held again"),
  });
  if ("release" in claim) return claim;
  throw new DatabaseTaken(claim);
}

export class DatabaseTaken extends CannotStart {
  /** The first half of a sentence. */
  readonly whoHasIt: string;

  constructor({ who, since }: Holder) {
    const at = since ? `, since ${since.toISOString().slice(0, 16).replace("T", " ")} UTC` : "";
    const whoHasIt = `Another controller works with this database (${who}${at})`;
    super(`${whoHasIt}: stop it first, or give this one a database of its own.`);
    this.whoHasIt = whoHasIt;
  }
}

async function prepare(
  url: string,
  { secrets, databaseUrl, claim, log }: DatabaseOptions & { secrets: Secrets; claim: Claim },
): Promise<Db> {
  const secretsDir = secrets.directory;
  const fence = () => claim.fence((role) => runtimeUrl(url, role, secretsDir));
  // The locks of one that hangs would hold a migration up. But tables and role are only sure to be there afterwards.
  await fence().catch(() => {});
  const applied = await migrate(url);
  if (applied.length > 0) log.info({ applied }, "database migrated");
  const role = await prepareRuntimeRole(url, { secretsDir, isOurServer: databaseUrl === null });
  if (role.warning) log.warn({ role: role.name }, role.warning);
  await fence();
  const key = derivedKey(secrets.signingKey, "stored credentials");
  return openDatabase(role.url, { mayChange: () => claim.confirm(), term: claim.term, key });
}

/** What PostgreSQL itself answers (its SQLSTATE), and what then helps. */
const answers: Record<string, (at: URL) => string> = {
  "28P01": ({ username }) => `It refuses the password of user "${username}". Correct the password`,
  "28000": ({ username }) =>
    `It refuses user "${username}". Allow this user in its pg_hba.conf, or correct the user`,
  "3D000": ({ pathname }) =>
    `It has no database "${pathname.slice(1)}". Make it (createdb --owner USER NAME), or correct the name`,
  "42501": ({ username }) =>
    `User "${username}" may not create tables there. Make this user the database's owner`,
  "53300": () => "It has no connection left. Raise its max_connections, or end others",
};

/** Errors of the network say nothing of databases. Names host, user and database, never the password. */
function explained(error: unknown, databaseUrl: string | null): unknown {
  if (error instanceof NewerDatabase) return new CannotStart(error.message);
  if (error instanceof CannotDecrypt)
    return new CannotStart(
      `${error.message} Restore secrets/signing.key of the controller that had this database, or start with an empty database.`,
    );
  const { code = "no answer" } = error as { code?: string };
  const at = databaseUrl === null ? null : URL.parse(databaseUrl);
  if (at === null) return error;
  const end = "in server.yaml, --database-url or BULKHEAD_DATABASE_URL, whichever names it.";
  if (/^(ECONN|ENOTFOUND|ETIMEDOUT|EHOSTUNREACH|ENETUNREACH|EAI_)/.test(code) || isTimeout(error)) {
    return new CannotStart(
      `The database at ${at.host} cannot be reached (${code}). See that PostgreSQL runs and listens there, or correct the address ${end}`,
    );
  }
  // The migration engine hands on the words, not the number.
  const isForbidden = error instanceof Error && /permission denied for/.test(error.message);
  const answer = answers[isForbidden ? "42501" : code];
  return answer ? new CannotStart(`The database at ${at.host} answered. ${answer(at)} ${end}`) : error;
}

/** The client library names its own time limit by words only. */
function isTimeout(error: unknown): boolean {
  return error instanceof Error && /timeout expired/.test(error.message);
}

/** For reading beside a controller that works in it. */
export async function reachDatabase(
  options: DatabaseOptions,
): Promise<{ url: string; stop(): Promise<void> }> {
  const { databaseUrl, dataDir } = options;
  const running =
    databaseUrl ??
    runningPostgres({ dataDir: join(dataDir, "postgres"), secretsDir: join(dataDir, "secrets") });
  return running === null ? await startServer(options) : { url: running, stop: async () => {} };
}

async function startServer(options: DatabaseOptions): Promise<{ url: string; stop(): Promise<void> }> {
  if (options.databaseUrl !== null) return { url: options.databaseUrl, stop: async () => {} };
  const secretsDir = join(options.dataDir, "secrets");
  await refuseLostPassword(options.dataDir, secretsDir);
  makeDirectory(options.dataDir);
  const postgres = await startEmbeddedPostgres({
    dataDir: join(options.dataDir, "postgres"),
    secretsDir,
    isDurable: options.isDurable ?? true,
    log: (line) => options.log.debug({ part: "postgres" }, line),
  });
  options.log.info({ pid: postgres.pid, dataDir: postgres.dataDir }, "embedded database up");
  let isStopping = false;
  void postgres.ended.then(() => {
    const message = "Its database ended by itself; what was saved is kept, start it again.";
    if (!isStopping) options.onDatabaseLost({ isTaken: false, message });
  });
  const stop = () => {
    isStopping = true;
    return postgres.stop();
  };
  return { url: postgres.url, stop };
}

/** The database may lie elsewhere, and would be taken for the rest of a data directory that was deleted on purpose. */
async function refuseLostPassword(dataDir: string, secretsDir: string): Promise<void> {
  const traces = await Promise.all(
    ["cli-token", "postgres/PG_VERSION"].map((name) => readIfPresent(join(dataDir, name))),
  );
  if (traces.every((text) => text === null)) return;
  if ((await readIfPresent(join(secretsDir, "pg.password")))?.trim()) return;
  throw new CannotStart(
    `${secretsDir} is missing or not complete: without its pg.password the database cannot be opened. Copy the whole directory back from a backup, or start over with another --data directory.`,
  );
}
