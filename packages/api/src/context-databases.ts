/** Replicated PostgreSQL databases: their status, and the work that is done on them. */
import type { Refusal } from "@bulkhead/core/fleet";
import type {
  DatabaseActivity,
  DatabaseStatus,
  Recovery,
  RestoreRequest,
  SessionSignal,
  TimeRange,
} from "@bulkhead/core/mscs";
import type { Actor, Missing } from "./context.ts";

/** A pair, and its group that has the database. */
export interface DatabaseTarget {
  cluster: string;
  group: string;
}

export interface DatabaseServer {
  node: string;
  /** Null while its server is not known to run. */
  role: "primary" | "replica" | "follower" | null;
  status: DatabaseStatus | null;
  /** When `status` was read, in epoch milliseconds. */
  readAt: number | null;
  /** Why there is no status. */
  error: string | null;
}

export interface DatabaseView extends DatabaseTarget {
  resource: string;
  port: number;
  /** The group's addresses, to which clients connect. */
  addresses: string[];
  /** The primary comes first. */
  servers: DatabaseServer[];
  /** One for each database, as its owner. `uri` has no password. */
  connections: { database: string; user: string; uri: string }[];
  /** Null until the primary has been read twice. */
  transactionsPerSecond: number | null;
  /** The name of the server's log, as a unit of `nodes.logs`. */
  logName: string;
  /** Null unless the database follows an outside primary. */
  following: {
    source: string;
    state: "copying" | "streaming" | "interrupted";
    lagBytes: number | null;
  } | null;
}

/** The backups that Bulkhead takes of a database. */
export interface DatabaseBackupView {
  machine: string;
  /** The repository's directory or bucket. */
  place: string;
  lastTest: { passedAt: number; durationMs: number; job: string } | null;
  /** Null if a later job has succeeded. */
  lastFailure: { at: number; message: string; job: string } | null;
  /** The times that can be restored, oldest first. Null while they are unknown, or the last restore test has failed. */
  restorable: TimeRange[] | null;
  /** Why no backup starts until an admin decides. */
  obstacle: string | null;
  runningJob: string | null;
}

/** One value per step, or null if nothing was read in it. */
export interface DatabaseSamples {
  stepMs: number;
  /** The start of each step. */
  times: number[];
  connections: (number | null)[];
  connectionLimit: (number | null)[];
  transactionsPerSecond: (number | null)[];
  oldestTransactionS: (number | null)[];
  /** The size of all databases. */
  bytes: (number | null)[];
  /** How full the file system of the data is, in percent. */
  disk: (number | null)[];
  lagBytes: (number | null)[];
}

export interface ActivityView {
  /** The primary. Null if there is none. */
  node: string | null;
  activity: DatabaseActivity | null;
  /** Why there is no activity. */
  error: string | null;
}

export interface SignaledSession {
  node: string;
  pid: number;
  user: string | null;
  database: string | null;
}

export interface CreatedDatabase {
  /** It has the generated password, which is not shown again. */
  uri: string;
  /** The name of the secret in which the connection string is stored. Absent for a replication user, and if it could not be stored. */
  secret?: string;
  /** Null if the new user could log in at the group's address. */
  loginError: string | null;
  /** The lines without which the web hosts cannot log in. They belong in `clients` if those are declared, and otherwise in pg_hba.conf. */
  missingClients?: { lines: string[]; isDeclared: boolean };
}

export interface ChangedPassword extends CreatedDatabase {
  /** The ID of the job that retires the previous password. Null if no application has the connection string, and that has happened. */
  job: string | null;
}

export interface RestorePlan {
  /** The label of the backup that the restore starts from. */
  backup: string;
  backupAt: number;
  bytes: number;
  dataDir: string;
  /** Null if it is not known yet, or the archive has no commit before that time. */
  lastCommitAt: number | null;
  /** With these options, `pgbackrest restore` makes a copy of the same data. Null if finding them has taken too long. */
  copyOptions: string | null;
  /** What will be lost, and what is kept. */
  consequences: string[];
}

export interface RunningCopy {
  /** The time that it was restored to. Null for the end of the archive. */
  at: number | null;
  lastCommitAt: number | null;
  expiresAt: number;
  /** PostgreSQL's major version. */
  version: number;
  /** It has the password only in the result of `copyLogin`. */
  uri: string;
}

export interface CopyView {
  copy: RunningCopy | null;
  /** False if there is no backup machine, or it has not answered. */
  isKnown: boolean;
  /** The job that is making one. */
  runningJob: string | null;
}

export interface UpgradePlan {
  /** The current major version. */
  from: number;
  consequences: string[];
}

/** The differences from the source. A cutover is refused until there is nothing to declare, and no finding is an error. */
export interface CutoverPlan {
  findings: { isError: boolean; message: string; fix: string }[];
  /** The settings to add to the declared ones. */
  settings: Record<string, string>;
  /** The clients to declare instead of the current ones. Null if those can stay. */
  clients: string[] | null;
}

type Outcome<T> = Promise<T | { refusals: Refusal[] } | Missing>;
type StartedJob = Outcome<{ id: string }>;

export interface DatabasesContext {
  /** Null for a group without a replicated PostgreSQL. */
  get(target: DatabaseTarget): Promise<DatabaseView | Missing | null>;
  samples(query: DatabaseTarget & { from: number }): Promise<DatabaseSamples | Missing>;
  activity(query: DatabaseTarget & { hasText: boolean }): Promise<ActivityView | Missing>;
  signal(actor: Actor, request: DatabaseTarget & SessionSignal): Outcome<SignaledSession>;
  create(
    actor: Actor,
    request: DatabaseTarget & { name: string; isForReplication: boolean },
  ): Outcome<CreatedDatabase>;
  changePassword(actor: Actor, request: DatabaseTarget & { name: string }): Outcome<ChangedPassword>;
  restart(actor: Actor, target: DatabaseTarget): StartedJob;
  enableChecksums(actor: Actor, target: DatabaseTarget): StartedJob;
}

export interface DatabaseJobsContext {
  /** Null unless Bulkhead takes the backups. The names are spelled as in the plan. */
  backup(target: DatabaseTarget): Promise<DatabaseBackupView | null>;
  backUp(actor: Actor, request: DatabaseTarget & { testOnly: boolean }): StartedJob;
  planRestore(request: DatabaseTarget & RestoreRequest): Outcome<RestorePlan>;
  restore(actor: Actor, request: DatabaseTarget & RestoreRequest & { confirm: string }): StartedJob;
  getCopy(target: DatabaseTarget): Promise<CopyView | Missing>;
  copy(actor: Actor, request: DatabaseTarget & { at: number | null; hours: number }): StartedJob;
  copyLogin(actor: Actor, target: DatabaseTarget): Outcome<RunningCopy>;
  removeCopy(actor: Actor, target: DatabaseTarget): Outcome<null>;
  recover(actor: Actor, request: DatabaseTarget & Recovery): StartedJob;
  planUpgrade(request: DatabaseTarget & { version: number }): Outcome<UpgradePlan>;
  upgrade(actor: Actor, request: DatabaseTarget & { version: number }): StartedJob;
  planFollow(target: DatabaseTarget): Outcome<null>;
  planCutover(target: DatabaseTarget): Outcome<CutoverPlan>;
  follow(actor: Actor, target: DatabaseTarget): StartedJob;
  cutOver(actor: Actor, request: DatabaseTarget & { isSourceLost: boolean }): StartedJob;
}
