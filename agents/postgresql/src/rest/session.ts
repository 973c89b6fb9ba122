/** One psql that stays logged in to the local server while it is in use. The agent's own process cannot log in as postgres. */
import { present } from "@bulkhead/core/fleet";
import { type Clock, type Dialog, startDialog } from "@bulkhead/runtime";
import { becomePostgres } from "../server/access.ts";
import { type LocalServer, psqlCommand } from "../server/psql.ts";

/** It ends if it has not answered for this long, whether or not it was asked. DROP DATABASE waits 5 s for other sessions. */
const silenceMs = 3_000;

export class Session {
  readonly #clock: Pick<Clock, "after">;
  #psql: Dialog | null = null;
  #prepared: string[] = [];
  #waiting: ((answer: string | null) => void)[] = [];
  #cancelTimeout = (): void => {};

  constructor(clock: Pick<Clock, "after">) {
    this.#clock = clock;
  }

  /** Logs in, in place of the current login if there is one. */
  logIn(server: LocalServer & { major: number }): void {
    this.#prepared = [];
    if (this.#psql !== null) return void this.#psql.stdin.write("\\connect\n");
    // The server then ends the session of an agent that is frozen.
    const options = server.major >= 14 ? [`idle_session_timeout=${silenceMs + 1_000}`] : [];
    const args = [...becomePostgres, ...psqlCommand(server, "postgres", options)];
    const psql = startDialog("setpriv", args);
    this.#psql = psql;
    const close = (): void => void (this.#psql === psql && this.close());
    psql.on("error", close).on("close", close).stdin.on("error", close);
    let partial = "";
    psql.stdout.setEncoding("utf8").on("data", (text: string) => {
      if (this.#psql !== psql) return;
      const lines = (partial + text).split("\n");
      partial = present(lines.pop(), "the part after the last line break");
      for (const line of lines) this.#waiting.shift()?.(line);
      this.#restartTimeout();
    });
    this.#restartTimeout();
  }

  get isOpen(): boolean {
    return this.#psql !== null;
  }

  /** `sql` must return exactly one line. Null if the session is closed, or closes first. Any error closes it. */
  ask(sql: string): Promise<string | null> {
    if (this.#psql === null) return Promise.resolve(null);
    const isNew = !this.#prepared.includes(sql);
    if (isNew) this.#prepared.push(sql);
    const name = `statement_${this.#prepared.indexOf(sql)}`;
    this.#psql.stdin.write(`${isNew ? `PREPARE ${name} AS ${sql};\n` : ""}EXECUTE ${name};\n`);
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  close(): void {
    this.#cancelTimeout();
    this.#psql?.kill("SIGKILL");
    this.#psql = null;
    for (const resolve of this.#waiting.splice(0)) resolve(null);
  }

  #restartTimeout(): void {
    this.#cancelTimeout();
    this.#cancelTimeout = this.#clock.after(silenceMs, () => this.close());
  }
}
