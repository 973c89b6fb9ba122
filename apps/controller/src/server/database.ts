/**
 * Claims the embedded or external database for this controller alone, migrates it, and connects as a role that cannot modify the
 * audit log.
 */
import { join } from "node:path";
import { errorText } from "@bulkhead/core/fleet";
import { utcTime } from "@bulkhead/core/format";
import {
  CannotDecrypt,
  type Claim,
  type ControllerIdentity,
  claimDatabase,
  type Db,
  faultOf,
  type Holder,
  InvalidDatabaseUrl,
  migrate,
  NewerDatabase,
  NoConnection,
  openDatabase,
  prepareRuntimeRole,
  readControllerIdentity,
  runningPostgres,
  runtimeUrl,
  startEmbeddedPostgres,
} from "@bulkhead/db";
import type { Logger } from "@bulkhead/runtime";
import { derivedKey, readIfPresent, type Secrets } from "../base/secret-files.ts";
import { StartupError } from "../base/startup-error.ts";
import { makeDirectory } from "../base/system-errors.ts";

export interface DatabaseOptions {
  dataDir: string;
  /** Null uses the embedded database. */
  databaseUrl: string | null;
  /** False makes the embedded database faster but not crash-safe, for tests. */
  isDurable?: boolean;
  /** How long to wait for a controller that is shutting down. */
  patienceMs?: number;
  log: Logger;
  onDatabaseLost(loss: DatabaseLoss): void;
}

export interface DatabaseLoss {
  message: string;
  /** Another controller has claimed the database, so this one must not write again. */
  isTaken: boolean;
  /** The database can be used, but the controller must load its state from it again. */
  needsReload?: boolean;
}

/** A database that is claimed but not yet modified. */
export interface ClaimedDatabase {
  /** The owner's URL, including the password. */
  url: string;
  ties: ControllerIdentity;
  isRecent: Claim["isRecent"];
  /** Why the embedded database stopped, as a clause; null while it is running. */
  whyStopped(): string | null;
  open(secrets: Secrets): Promise<Db>;
  close(): Promise<void>;
}

export async function takeDatabase(options: DatabaseOptions): Promise<ClaimedDatabase> {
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
      throw explainDatabaseError(error);
    }
  };
  return await guarded(async () => {
    let db: Db | null = null;
    const claim = await claimFor(server.url, options, () => db?.reconnect());
    const url = claim.pinned(server.url);
    undo.push(() => claim.release());
    const open = async (secrets: Secrets) => {
      const opened = await prepare(url, { ...options, secrets, claim });
      db = opened;
      undo.push(() => opened.close());
      await opened.encryptCredentials();
      return opened;
    };
    const ties = await readControllerIdentity(url);
    return {
      url,
      whyStopped: server.whyStopped,
      ties,
      isRecent: () => claim.isRecent(),
      open: (secrets) => guarded(() => open(secrets)),
      close,
    };
  });
}

async function claimFor(
  url: string,
  { log, onDatabaseLost, patienceMs }: DatabaseOptions,
  reconnect: () => void,
): Promise<Claim> {
  const claim = await claimDatabase(url, {
    ...(patienceMs === undefined ? {} : { patienceMs }),
    onLost: ({ who }) =>
      onDatabaseLost({
        isTaken: true,
        message: `Another controller has taken over (${who}). Restart this one to make it a standby controller.`,
      }),
    onRetaken({ server, isNewServer }) {
      if (isNewServer) reconnect();
      log.warn({ server }, "reconnected to the database");
    },
    onRolledBack() {
      reconnect();
      onDatabaseLost({
        isTaken: false,
        needsReload: true,
        message:
          "The database lost its latest changes in a failover or restore. The controller reloads its state.",
      });
    },
  });
  if ("release" in claim) return claim;
  throw new DatabaseTaken(claim);
}

export class DatabaseTaken extends StartupError {
  /** A clause that names the controller holding the database. */
  readonly holderText: string;

  constructor({ who, since }: Holder) {
    const at = since ? `, since ${utcTime(since)}` : "";
    const holderText = `Another controller is using this database (${who}${at})`;
    super(`${holderText}. Stop it first, or give this controller its own database.`);
    this.holderText = holderText;
  }
}

async function prepare(
  url: string,
  { secrets, databaseUrl, claim, log }: DatabaseOptions & { secrets: Secrets; claim: Claim },
): Promise<Db> {
  const secretsDir = secrets.directory;
  const fence = () => claim.fence((role) => runtimeUrl(url, role, secretsDir));
  // Fence first, because a hung controller's locks would block the migration. Fence again once the tables and role are sure to exist.
  await fence().catch(() => {});
  const applied = await migrate(url);
  if (applied.length > 0) log.info({ applied }, "database migrated");
  const role = await prepareRuntimeRole(url, { secretsDir, isOurServer: databaseUrl === null });
  if (role.warning) log.warn({ role: role.name }, role.warning);
  await fence();
  const key = derivedKey(secrets.signingKey, "stored credentials");
  return openDatabase(role.url, { mayChange: () => claim.confirm(), term: claim.term, claim, key });
}

/** Keyed by SQLSTATE. */
const fixes: Partial<Record<string, string>> = {
  "28P01": "Correct the password",
  "28000": "Allow this user in pg_hba.conf, or correct the user",
  "3D000": "Create the database (createdb --owner USER NAME), or correct its name",
  "53300": "Raise max_connections or close other connections, or name another server",
};

const urlSources = "in server.yaml, --database-url or BULKHEAD_DATABASE_URL";

/** Never shows the password. Returns other errors as they are. */
export function explainDatabaseError(error: unknown): unknown {
  if (!(error instanceof Error)) return error;
  if (error instanceof NewerDatabase) return new StartupError(error.message);
  if (error instanceof CannotDecrypt)
    return new StartupError(
      `${error.message} Restore secrets/signing.key from the controller that last used this database, or start with an empty database.`,
    );
  if (error instanceof InvalidDatabaseUrl)
    return new StartupError(
      `The database URL cannot be used: ${error.message}. Correct it ${urlSources}.`,
      2,
    );
  const { code = "" } = (error.cause ?? error) as { code?: string };
  if (error instanceof NoConnection) {
    const isReadOnly = faultOf(error).kind === "read-only";
    const fix = isReadOnly
      ? "Promote a replica, or add the primary to the URL"
      : (fixes[code] ?? "Check that PostgreSQL is running there, or correct the URL");
    return new StartupError(
      `${isReadOnly ? "No database server is writable" : "Cannot connect to the database"}: ${error.message}. ${fix} ${urlSources}.`,
    );
  }
  if (error.message.includes("btree_gist"))
    return new StartupError(
      `The extension btree_gist cannot be created (${errorText(error.cause ?? error)}). Install PostgreSQL's contrib package on the database server, or have its administrator run CREATE EXTENSION btree_gist in this database.`,
    );
  if (code === "53100")
    return new StartupError("The database's disk is full. Free some space, then start again.");
  if (code === "42501")
    return new StartupError(
      `The database user lacks a privilege (${errorText(error.cause ?? error)}). Make this user the owner of the database.`,
    );
  return error;
}

/** Connects for reading, without claiming the database from a running controller. */
export async function connectForReading(
  options: DatabaseOptions,
): Promise<{ url: string; stop(): Promise<void> }> {
  const { databaseUrl, dataDir } = options;
  const running =
    databaseUrl ??
    runningPostgres({ dataDir: join(dataDir, "postgres"), secretsDir: join(dataDir, "secrets") });
  return running === null ? await startServer(options) : { url: running, stop: async () => {} };
}

interface Server {
  url: string;
  whyStopped: ClaimedDatabase["whyStopped"];
  stop(): Promise<void>;
}

async function startServer(options: DatabaseOptions): Promise<Server> {
  if (options.databaseUrl !== null)
    return { url: options.databaseUrl, whyStopped: () => null, stop: async () => {} };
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
  let why: string | null = null;
  void postgres.ended.then(({ isDiskFull }) => {
    if (isStopping) return;
    why = isDiskFull ? `the disk of ${postgres.dataDir} is full` : "its embedded database stopped";
    const fix = isDiskFull ? "Free some space, then start it again." : "Start it again.";
    options.onDatabaseLost({
      isTaken: false,
      message: `The controller is stopping because ${why}. Saved data is kept. ${fix}`,
    });
  });
  const stop = () => {
    isStopping = true;
    return postgres.stop();
  };
  return { url: postgres.url, whyStopped: () => why, stop };
}

/** The database files can be stored elsewhere. Without the password, they would be mistaken for leftovers of a deleted data directory. */
async function refuseLostPassword(dataDir: string, secretsDir: string): Promise<void> {
  const traces = await Promise.all(
    ["cli-token", "postgres/PG_VERSION"].map((name) => readIfPresent(join(dataDir, name))),
  );
  if (traces.every((text) => text === null)) return;
  if ((await readIfPresent(join(secretsDir, "pg.password")))?.trim()) return;
  throw new StartupError(
    `${secretsDir} is missing or incomplete: the database cannot be opened without pg.password. Restore the whole directory from a backup, or start over with another --data directory.`,
  );
}
