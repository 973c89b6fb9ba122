/**
 * Ensures that only one controller is active per database. The claim is a session-level advisory lock on a
 * dedicated connection, so the server releases it: immediately when the process exits for any reason, and
 * after `silenceMs` if the process hangs or its machine fails.
 */
import { randomUUID } from "node:crypto";
import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import type pg from "pg";
import { type Connected, findServer, readState, serverName } from "./connection/connect.ts";
import { withParameters } from "./connection/url.ts";
import { type DatabaseFault, faultOf } from "./faults.ts";
import {
  ifTablesExist,
  isTerm,
  lockHolders,
  storeTerm,
  takenOverMessage,
  terminateFormerSessions,
} from "./fence.ts";
import type { Head } from "./stores/audit/append.ts";

export interface Claim {
  /**
   * Call this before every change. It waits while the claim is in doubt, because the connection broke or the
   * process was suspended. It rejects if the claim is lost or cannot be confirmed in time.
   */
  confirm(): Promise<void>;
  /** False once the session has been idle long enough for the server to have released the lock. */
  isRecent(): boolean;
  /** Pass this to `openDatabase` after calling `fence`. */
  readonly term: string;
  /** Locks out all previous holders. `urlOf` returns the database URL for another role. */
  fence(urlOf: (role: string) => string): Promise<void>;
  /** Restricts the URL to the server that holds the lock, because the lock does not protect other servers. */
  pinned(url: string): string;
  /** Why the claim cannot currently be confirmed, or null if it can. */
  fault(): DatabaseFault | null;
  /**
   * Call this with the head of the audit log after each commit. A server that lacks that event after a
   * failover has lost changes.
   */
  noteCommit(head: Head): void;
  release(): Promise<void>;
}

export interface ClaimOptions {
  /** Another controller has the claim. This one must stop, or there would be two active controllers. */
  onLost(holder: Holder): void;
  /**
   * The connection broke and the claim was reacquired. After a restart or failover, other connections still
   * point to the old server.
   */
  onRetaken(news: { server: string; isNewServer: boolean }): void;
  /**
   * The new primary is missing committed changes. The claim is released, because the process's in-memory
   * state is ahead of the database.
   */
  onRolledBack?(): void;
  /** How long to wait at startup for a controller that has just exited to release the lock. */
  patienceMs?: number;
  silenceMs?: number;
}

/** The controller that holds the claim, as reported by the server. */
export interface Holder {
  /** For example `process 4711 on ctl-1`. */
  who: string;
  /** Null if the server does not reveal it. */
  since: Date | null;
}

/** An arbitrary number that no other program uses. Advisory locks are scoped to one database. */
const claimLockId = 72_707_371;
const patienceMs = 3_000;
const silenceMs = 10_000;
const retryMs = 250;
const confirmWithinMs = 10_000;
/** This many unanswered keepalives are reported as a fault. */
const maxMissedKeepalives = 3;

class RolledBack extends Error {}

/**
 * Claims the database, or returns the current holder. Requires a direct connection, not a pooler that shares
 * sessions.
 */
export async function claimDatabase(url: string, options: ClaimOptions): Promise<Claim | Holder> {
  const claim = new ClaimHolder(url, options);
  const holder = await claim.take(options.patienceMs ?? patienceMs);
  return holder ?? claim;
}

interface Session {
  client: pg.Client;
  /** The backend's PID and start time, because PIDs are reused. */
  backend: string;
  beat: NodeJS.Timeout;
  /** The keepalive query that has no response yet. */
  pending: Promise<void> | null;
}

class ClaimHolder implements Claim {
  readonly term = randomUUID();
  readonly #url: string;
  readonly #options: ClaimOptions;
  readonly #silenceMs: number;
  #session: Session | null = null;
  /** Our own previous sessions. A half-open connection may still hold the lock on the server. */
  readonly #former = new Set<string>();
  /**
   * When we sent the last query that the server answered. Uses the wall clock, which keeps running while a
   * machine is suspended.
   */
  #heardAt = 0;
  /** The server of the latest session, and its start time. */
  #server: Connected["server"] | null = null;
  #serverStart = "";
  /** Counted rather than timed, so that a clock jump or a stalled process is not blamed on the database. */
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

  /** Returns null if we got the claim. */
  async take(waitMs: number): Promise<Holder | null> {
    const { client, server } = await findServer(this.#url, { queryTimeoutMs: this.#silenceMs / 2 });
    try {
      const { backend, serverStart } = await identifySession(client, this.#silenceMs);
      for (const until = Date.now() + waitMs; ; await sleep(retryMs)) {
        if (await tryLock(client)) {
          if (this.#committed && !(await hasEvent(client, this.#committed))) throw new RolledBack();
          // Another controller was active in between, so our in-memory state is stale.
          if (this.#hasTerm && !(await isTerm(client, this.term)))
            return { who: "a controller that has since stopped", since: null };
          [this.#server, this.#serverStart, this.#fault] = [server, serverStart, null];
          this.#keep(client, backend);
          return null;
        }
        const holder = await findHolder(client);
        if (holder && this.#former.has(holder.backend))
          await client.query("select pg_terminate_backend($1)", [holder.pid]);
        else if (Date.now() >= until) return holder ?? { who: "an unidentified process", since: null };
      }
    } finally {
      if (this.#session?.client !== client) await client.end();
    }
  }

  async confirm(): Promise<void> {
    // During a long outage, fail requests immediately instead of letting them pile up.
    const waitedMs = this.#fault === null ? 0 : Date.now() - this.#heardAt;
    // A step of the wall clock puts the claim in doubt, but must not use up the time to confirm it.
    const until = performance.now() + confirmWithinMs - waitedMs;
    while (!this.#isSure) {
      if (this.#isLost) throw new Error(takenOverMessage);
      if (performance.now() >= until)
        throw new Error(
          "Could not confirm that this controller still holds the database lock; nothing was changed.",
        );
      await Promise.race([sleep(retryMs / 5), ...(this.#session ? [this.#keepalive(this.#session)] : [])]);
    }
  }

  /** The server keeps the lock for `silenceMs` after the last query that it received. */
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
    const isSilent = this.#missedBeats >= maxMissedKeepalives;
    return isSilent ? { kind: "unreachable", detail: `${serverName(this.#server)} (no response)` } : null;
  }

  noteCommit({ seq, hash }: Head): void {
    if (seq > (this.#committed?.seq ?? 0)) this.#committed = { seq, hash };
  }

  get #isSure(): boolean {
    return this.#session !== null && this.isRecent();
  }

  /** Uses the connection that holds the lock, so that only the holder can do this. */
  async fence(urlOf: (role: string) => string): Promise<void> {
    await this.confirm();
    const client = this.#session?.client;
    if (!client) throw new Error(takenOverMessage);
    this.#hasTerm = await storeTerm(client, this.term);
    await terminateFormerSessions(client, urlOf);
  }

  async release(): Promise<void> {
    this.#isReleased = true;
    const session = this.#session;
    this.#session = null;
    if (!session) return;
    clearInterval(session.beat);
    await session.client.end();
  }

  /** Sends ten keepalive queries per idle session timeout. */
  #keep(client: pg.Client, backend: string): void {
    const beat = setInterval(() => {
      this.#missedBeats = session.pending ? this.#missedBeats + 1 : 0;
      void this.#keepalive(session);
    }, this.#silenceMs / 10);
    beat.unref();
    const session: Session = { client, backend, beat, pending: null };
    this.#session = session;
    this.#heardAt = Date.now();
    this.#missedBeats = 0;
    client.on("end", () => this.#broken(client));
  }

  /** Sends a query, unless the previous one is still waiting for its response. */
  #keepalive(session: Session): Promise<void> {
    const sentAt = Date.now();
    session.pending ??= readState(session.client).then(
      ({ isReadOnly }) => {
        // Another host in the URL may be the primary now.
        if (isReadOnly) return this.#broken(session.client);
        session.pending = null;
        this.#missedBeats = 0;
        this.#heardAt = sentAt;
      },
      () => this.#broken(session.client),
    );
    return session.pending;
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

  /** Retries until the server responds. */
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
        await sleep(retryMs);
      }
    }
  }
}

/** The application name is shown to a controller that is refused, and in `pg_stat_activity`. */
async function identifySession(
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
  return (await ifTablesExist(client.query(text, [seq, hash])))?.rowCount === 1;
}

async function tryLock(client: pg.Client): Promise<boolean> {
  const { rows } = await client.query<{ locked: boolean }>("select pg_try_advisory_lock($1) as locked", [
    claimLockId,
  ]);
  return rows[0]?.locked === true;
}

/** The server hides a session's name and start time from other roles. */
export async function findHolder(
  client: pg.Client | pg.Pool,
): Promise<(Holder & { pid: number; backend: string }) | undefined> {
  const { rows } = await client.query<{ pid: number; name: string; since: Date | null; backend: string }>(
    `select pid, coalesce(application_name, 'a process of the role ' || usename) as name, backend_start as since,
       coalesce(pid || ' ' || backend_start, '') as backend
     from ${lockHolders}`,
    [claimLockId],
  );
  return rows.map(({ name, ...row }) => ({ ...row, who: name.replace(/^bulkhead: /, "") }))[0];
}
