/**
 * Observes a replicated server in place of its resource agent, while that has nothing to do (docs/internals/decisions/0025).
 *
 * Pacemaker runs the resource agent about once a second, and a full check starts many programs. So a full check that finds everything
 * settled begins a rest, and the two sides then talk through three files:
 *
 * 1. The resource agent (ocf/replicated/rest.sh) writes `expected`: the server, its witness, and a statement that must stay true.
 * 2. Each check writes `checked`: its time, and the interval until the next one.
 * 3. Just before that next check, the watcher runs the statement in an open session, asks the witness and measures the disk. If all is as
 *    expected, it writes `unchanged-ID` with the time and the content of `checked`.
 *
 * The watcher decides nothing. A confirmation counts only for half a second and only for the check that it quotes, and without one the
 * check is a full one. So a watcher that is late or dead only costs CPU time.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { statfs } from "node:fs/promises";
import { uptime } from "node:os";
import { termKeysFile, termPort } from "@bulkhead/core/fleet";
import { askTlsLine } from "@bulkhead/net/tls-line-client";
import type { Clock } from "@bulkhead/runtime";
import type { LocalServer } from "../server/psql.ts";
import { Session } from "./session.ts";

/** It observes this long before a check is due. */
const leadMs = 150;
const idleMs = 500;
/** Between rarer checks, the session would close. */
const maxIntervalMs = 2_500;
/** Only a login shows that the server still accepts one. */
const loginMs = 10_000;
/** The same interval as in the resource agent. */
const witnessMs = 5_000;

/** False if the session could block a client or a statement, or a reload may have changed who can log in. */
const mayStay = `count(*) FILTER (WHERE backend_type = 'client backend')
    < 0.8 * (current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int)
  AND bool_and(CASE pid WHEN pg_backend_pid() THEN backend_start > pg_conf_load_time()
    ELSE state IS DISTINCT FROM 'active' OR query !~* '(create|alter|drop)[[:space:]]+database' END)`;

/** What `find_acknowledged` in the resource agent reports for a synchronous primary. */
const acknowledged = "SELECT max(flush_lsn - '0/0') FROM pg_stat_get_wal_senders() WHERE sync_state = 'sync'";

interface Options {
  /** The resource's ID in the CIB. */
  id: string;
  clock: Pick<Clock, "after" | "monotonicMs">;
  /** For tests. */
  directories?: { resourceAgents: string; own: string };
}

interface Expectation {
  server: LocalServer & { major: number };
  data: string;
  minFreeMb: number;
  /** `ADDRESS RESOURCE TERM NODE`, or empty without a witness. */
  witness: string;
  /** A statement that returns true. */
  sql: string;
}

export class RestWatcher {
  readonly session: Session;
  readonly #options: Required<Options>;
  #cancel = (): void => {};
  #isStopped = false;
  #observedAfter = "";
  #loginAt = Number.NEGATIVE_INFINITY;
  #witness = { asked: "", at: 0 };
  #reportedWal = "";

  constructor(options: Options) {
    this.#options = {
      directories: { resourceAgents: "/run/resource-agents", own: "/run/bulkhead" },
      ...options,
    };
    this.session = new Session(options.clock);
    void this.#tick();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel();
    this.session.close();
  }

  async #tick(): Promise<void> {
    const delayMs = await this.#step().catch(() => idleMs);
    if (!this.#isStopped) this.#cancel = this.#options.clock.after(delayMs, () => void this.#tick());
  }

  /** Resolves with the time until the next step. The files' times are in hundredths of a second since boot. */
  async #step(): Promise<number> {
    const { id, directories } = this.#options;
    const checked = this.#read("checked").trim();
    const [checkedAt = 0, intervalMs = Number.NaN] = checked.split(" ").map(Number);
    if (checked === this.#observedAfter || !(intervalMs <= maxIntervalMs)) return idleMs;
    const dueAtMs = checkedAt * 10 + intervalMs - leadMs;
    const beganAtMs = uptime() * 1_000;
    if (dueAtMs - beganAtMs > 30) return dueAtMs - beganAtMs;
    this.#observedAfter = checked;
    if (await this.#isAsExpected(parseExpectation(this.#read("expected"))))
      writeFileSync(`${directories.own}/unchanged-${id}`, `${Math.round(beganAtMs / 10)} ${checked}\n`);
    return dueAtMs + intervalMs - uptime() * 1_000;
  }

  /** The files are in memory, so this never waits. */
  #read(name: string): string {
    const { id, directories } = this.#options;
    return readFileSync(`${directories.resourceAgents}/bulkhead-${id}.d/${name}`, "utf8");
  }

  async #isAsExpected(expected: Expectation): Promise<boolean> {
    const results = [this.#isServerAsExpected(expected), this.#isTermOpen(expected), hasSpace(expected)];
    return (await Promise.all(results)).every(Boolean);
  }

  async #isServerAsExpected({ server, sql, witness }: Expectation): Promise<boolean> {
    const now = this.#options.clock.monotonicMs();
    // A session that has closed waits for this too.
    if (now - this.#loginAt >= loginMs) {
      this.#loginAt = now;
      this.session.logIn(server);
    }
    const answer = await this.session.ask(
      `SELECT ${mayStay}, (${sql}), (${acknowledged}) FROM pg_stat_get_activity(NULL)`,
    );
    const [stays, isExpected, wal] = answer?.split("|") ?? [];
    if (stays !== "t") this.session.close();
    if (wal && witness !== "" && wal !== this.#reportedWal) this.#reportWal(witness, wal);
    return stays === "t" && isExpected === "t";
  }

  /** The check doesn't wait for the witness's disk. A report that fails is repeated with the next observation. */
  #reportWal(witness: string, wal: string): void {
    askWitness(witness, ` wal=${wal}`).then(
      (answer) => {
        if (answer) this.#reportedWal = wal;
      },
      () => undefined,
    );
  }

  async #isTermOpen({ witness }: Expectation): Promise<boolean> {
    const at = this.#options.clock.monotonicMs();
    if (witness === "" || (witness === this.#witness.asked && at - this.#witness.at < witnessMs - 500))
      return true;
    const [, , term] = witness.split(" ");
    const answer = await askWitness(witness);
    if (answer === `open ${term}`) this.#witness = { asked: witness, at };
    return answer === `open ${term}`;
  }
}

function askWitness(witness: string, more = ""): ReturnType<typeof askTlsLine> {
  const [address = "", resource, term, node] = witness.split(" ");
  return askTlsLine({
    host: address.replace(/^\[(.*)\]$/, "$1"),
    port: termPort,
    keys: readFileSync(termKeysFile, "utf8"),
    server: "Qnetd Server",
    line: `read ${resource} ${term} ${node}${more}`,
    timeoutMs: 2_000,
  });
}

function parseExpectation(text: string): Expectation {
  const [data = "", programs = "", major, socketDirectory = "", port, minFreeMb, witness = "", ...sql] =
    text.split("\n");
  const server = { programs, socketDirectory, port: Number(port), major: Number(major) };
  return { server, data, minFreeMb: Number(minFreeMb), witness, sql: sql.join("\n") };
}

/** One after the other, so that a dead disk holds only one of the agent's threads. */
async function hasSpace({ data, minFreeMb }: Expectation): Promise<boolean> {
  for (const path of [data, `${data}/pg_wal`]) {
    const { bavail, bsize } = await statfs(path);
    if (bavail * bsize < minFreeMb * 2 ** 20) return false;
  }
  return true;
}
