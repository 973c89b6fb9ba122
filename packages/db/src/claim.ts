/**
 * One active controller per database. The claim is a session-level advisory lock on a connection of its own, so the server itself
 * frees it: at once when the process ends, however it ends; after `silenceMs` when it hangs or its machine is gone.
 */
import { randomUUID } from "node:crypto";
import { hostname } from "node:os";
import type pg from "pg";
import { type Connected, findServer, readState, serverName } from "./connection/connect.ts";
import { withParameters } from "./connection/url.ts";
import { type DatabaseFault, faultOf } from "./faults.ts";
import { endFormerWorkers, isTerm, lockHolders, storeTerm, takenMessage, withTables } from "./fence.ts";
import type { Head } from "./stores/audit/append.ts";

export interface Claim {
  /**
   * Call it before every change. While it is not sure that the database is still ours (the connection broke, or this process slept) it
   * waits, and it rejects when the answer is no or does not come.
   */
  confirm(): Promise<void>;
  /** False from the moment at which the server may have given the database to another one for our silence. */
  isRecent(): boolean;
  /** For `openDatabase`, after `fence`. */
  readonly term: string;
  /** From now on no former holder can read or write. `urlOf`: the database as another role. */
  fence(urlOf: (role: string) => string): Promise<void>;
  /** The URL, restricted to the server on which the claim is held: the lock protects no other one. */
  pinned(url: string): string;
  /** Why the claim cannot be confirmed now; null = it can. */
  fault(): DatabaseFault | null;
  /** Call it with the end of the audit log after each commit. A server that lacks it after a failover has lost changes. */
  noteCommit(head: Head): void;
  release(): Promise<void>;
}

export interface ClaimOptions {
  /** Somebody else has the database: whoever goes on working would be the second master. */
  onLost(holder: Holder): void;
  /** The connection broke and the claim was taken again. After a restart or failover, other connections lead to the old server. */
  onRetaken(news: { server: string; isNewServer: boolean }): void;
  /** The new primary lacks changes that were committed. The claim is given up: what the process remembers is ahead of the database. */
  onRolledBack?(): void;
  /** How long a start waits for the rest of a controller that has just ended. */
  patienceMs?: number;
  silenceMs?: number;
}

/** Another controller, as the server knows it. */
export interface Holder {
  /** `process 4711 on ctl-1`. */
  who: string;
  /** Null = the server does not tell it. */
  since: Date | null;
}

/** Any number serves; this one is no other program's. Advisory locks belong to one database each. */
const lockNumber = 72_707_371;
const patienceMs = 3_000;
const silenceMs = 10_000;
const retryMs = 250;
const confirmWithinMs = 10_000;
/** So many beats without an answer are reported as a fault. */
const missedBeatsMax = 3;

class RolledBack extends Error {}

/** Takes the database or says who has it. Needs a direct connection, no pooler that shares sessions. */
export async function claimDatabase(url: string, options: ClaimOptions): Promise<Claim | Holder> {
  const keeper = new Keeper(url, options);
  const holder = await keeper.take(options.patienceMs ?? patienceMs);
  return holder ?? keeper;
}

interface Session {
  client: pg.Client;
  /** Backend and its start: backend numbers are used again. */
  backend: string;
  beat: NodeJS.Timeout;
}

class Keeper implements Claim {
  readonly term = randomUUID();
  readonly #url: string;
  readonly #options: ClaimOptions;
  readonly #silenceMs: number;
  #session: Session | null = null;
  /** Our own sessions of before: a half-open connection may still hold the lock on the server. */
  readonly #former = new Set<string>();
  /** When we last sent what the server answered. By the wall clock, which goes on while a machine sleeps. */
  #heardAt = 0;
  /** The server of the latest session, and its start time. */
  #server: Connected["server"] | null = null;
  #serverStart = "";
  /** Counted rather than timed: a clock that jumps or a process that stalls is no fault of the database. */
  #missedBeats = 0;
  #fault: DatabaseFault | null = null;
  #committed: Head | null = null;
  #hasTerm = false;
  #isReleased = false;
  #isLost = false;

  constructor(url: string, options: ClaimOptions) {
    this.#url = url;
    this.#options = options;
    this.#silenceMs = options.silenceMs ?? silenceMs;
  }

  /** Null when the claim is ours. */
  async take(patience: number): Promise<Holder | null> {
    const { client, server } = await findServer(this.#url, { queryTimeoutMs: this.#silenceMs / 2 });
    try {
      const { backend, serverStart } = await introduce(client, this.#silenceMs);
      for (const until = Date.now() + patience; ; await pause(retryMs)) {
        if (await hasLocked(client)) {
          if (this.#committed && !(await hasEvent(client, this.#committed))) throw new RolledBack();
          // What we remember of the fleet is of before its time.
          if (this.#hasTerm && !(await isTerm(client, this.term)))
            return { who: "one that has ended since", since: null };
          [this.#server, this.#serverStart, this.#fault] = [server, serverStart, null];
          this.#keep(client, backend);
          return null;
        }
        const holder = await findHolder(client);
        if (holder && this.#former.has(holder.backend))
          await client.query("select pg_terminate_backend($1)", [holder.pid]);
        else if (Date.now() >= until)
          return holder ?? { who: "a process that the server does not name", since: null };
      }
    } finally {
      if (this.#session?.client !== client) await client.end();
    }
  }

  async confirm(): Promise<void> {
    // In a longer outage, requests fail at once instead of piling up.
    const begin = this.#fault === null ? Date.now() : this.#heardAt;
    for (const until = begin + confirmWithinMs; !this.#isSure; await pause(retryMs / 5)) {
      if (this.#isLost) throw new Error(takenMessage);
      if (Date.now() >= until)
        throw new Error(
          "The database does not confirm that this controller still has it; nothing was changed.",
        );
    }
  }

  /** The server keeps the lock for `silenceMs` after the last word that it heard. */
  isRecent(): boolean {
    return Date.now() - this.#heardAt < this.#silenceMs;
  }

  pinned(url: string): string {
    if (this.#server === null) return url;
    const { host, hostaddr, port } = this.#server;
    return withParameters(url, { host, hostaddr, port: String(port), target_session_attrs: "any" });
  }

  fault(): DatabaseFault | null {
    if (this.#fault !== null || this.#server === null) return this.#fault;
    const isSilent = this.#missedBeats >= missedBeatsMax;
    return isSilent ? { kind: "unreachable", detail: `${serverName(this.#server)} (no response)` } : null;
  }

  noteCommit({ seq, hash }: Head): void {
    if (seq > (this.#committed?.seq ?? 0)) this.#committed = { seq, hash };
  }

  get #isSure(): boolean {
    return this.#session !== null && this.isRecent();
  }

  /** On the connection that has the lock, so that nobody else can. */
  async fence(urlOf: (role: string) => string): Promise<void> {
    await this.confirm();
    const client = this.#session?.client;
    if (!client) throw new Error(takenMessage);
    this.#hasTerm = await storeTerm(client, this.term);
    await endFormerWorkers(client, urlOf);
  }

  async release(): Promise<void> {
    this.#isReleased = true;
    const session = this.#session;
    this.#session = null;
    if (!session) return;
    clearInterval(session.beat);
    await session.client.end();
  }

  /** Says a word ten times in the span after which the server would end the session. */
  #keep(client: pg.Client, backend: string): void {
    let isAnswered = true;
    const beat = setInterval(() => {
      this.#missedBeats = isAnswered ? 0 : this.#missedBeats + 1;
      if (!isAnswered) return;
      isAnswered = false;
      const sentAt = Date.now();
      readState(client).then(
        ({ isReadOnly }) => {
          // Another host of the URL may be the primary now.
          if (isReadOnly) return this.#broken(client);
          isAnswered = true;
          this.#missedBeats = 0;
          this.#heardAt = sentAt;
        },
        () => this.#broken(client),
      );
    }, this.#silenceMs / 10);
    beat.unref();
    this.#session = { client, backend, beat };
    this.#heardAt = Date.now();
    this.#missedBeats = 0;
    client.on("end", () => this.#broken(client));
  }

  #broken(client: pg.Client): void {
    const session = this.#session;
    if (session?.client !== client || this.#isReleased) return;
    clearInterval(session.beat);
    this.#session = null;
    this.#former.add(session.backend);
    client.end().catch(() => {});
    void this.#retake();
  }

  /** Until the server answers. */
  async #retake(): Promise<void> {
    const formerStart = this.#serverStart;
    while (!this.#isReleased) {
      try {
        const holder = await this.take(0);
        if (this.#isReleased) return await this.release();
        if (!holder) {
          const server = this.#server ? serverName(this.#server) : "";
          return this.#options.onRetaken({ server, isNewServer: this.#serverStart !== formerStart });
        }
        this.#isLost = true;
        return this.#options.onLost(holder);
      } catch (error) {
        if (error instanceof RolledBack) {
          this.#isLost = true;
          return this.#options.onRolledBack?.();
        }
        this.#fault = faultOf(error);
        await pause(retryMs);
      }
    }
  }
}

/** The name is for whoever is refused, and for people who look at `pg_stat_activity`. */
async function introduce(
  client: pg.Client,
  idleMs: number,
): Promise<{ backend: string; serverStart: string }> {
  const name = `bulkhead: process ${process.pid} on ${hostname()}`;
  const found = await client.query<{ backend: string; serverStart: string }>(
    `select set_config('application_name', $1, false), set_config('idle_session_timeout', $2, false),
       pid || ' ' || backend_start as backend, pg_postmaster_start_time()::text as "serverStart"
     from pg_stat_activity where pid = pg_backend_pid()`,
    [name, String(idleMs)],
  );
  return found.rows[0] ?? { backend: "", serverStart: "" };
}

async function hasEvent(client: pg.Client, { seq, hash }: Head): Promise<boolean> {
  const text = `select from "AuditEvent" where "seq" = $1 and "hash" = $2`;
  return (await withTables(client.query(text, [seq, hash])))?.rowCount === 1;
}

async function hasLocked(client: pg.Client): Promise<boolean> {
  const { rows } = await client.query<{ locked: boolean }>("select pg_try_advisory_lock($1) as locked", [
    lockNumber,
  ]);
  return rows[0]?.locked === true;
}

/** The server hides name and time of a session from other roles than its own. */
export async function findHolder(
  client: pg.Client | pg.Pool,
): Promise<(Holder & { pid: number; backend: string }) | undefined> {
  const { rows } = await client.query<{ pid: number; name: string; since: Date | null; backend: string }>(
    `select pid, coalesce(application_name, 'a process of the role ' || usename) as name, backend_start as since,
       coalesce(pid || ' ' || backend_start, '') as backend
     from ${lockHolders}`,
    [lockNumber],
  );
  return rows.map(({ name, ...row }) => ({ ...row, who: name.replace(/^bulkhead: /, "") }))[0];
}

function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
