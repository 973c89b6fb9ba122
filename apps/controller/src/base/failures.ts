/** Turns unexpected errors into problems, so that the rest of the controller keeps running. */
import { hostname } from "node:os";
import { createProblem, type Place, type Problem } from "@bulkhead/core/problems";
import type { Clock, Logger } from "@bulkhead/runtime";

/** A problem outlasts its latest error by this long, and a recurring error is logged this often. */
const quietMs = 60_000;

/** Completes "The controller failed to". A task that concerns one cluster or pair names it as its place. */
export type Task = string | { text: string; place: Place };

interface Options {
  clock: Clock;
  log: Logger;
  /** A database outage has its own problem, and fails many tasks. */
  isDatabaseDown?(): boolean;
}

interface Failure {
  problem: Problem;
  loggedMs: number;
  untilMs: number;
}

export class Failures {
  readonly #options: Options;
  readonly #open = new Map<string, Failure>();

  constructor(options: Options) {
    this.#options = options;
  }

  get problems(): Problem[] {
    const nowMs = this.#options.clock.monotonicMs();
    for (const [key, { untilMs }] of this.#open) if (nowMs >= untilMs) this.#open.delete(key);
    return [...this.#open.values()].map(({ problem }) => problem);
  }

  /** Returns undefined if `work` throws. */
  guard<T>(task: Task, work: () => T): T | undefined {
    try {
      return work();
    } catch (error) {
      this.report(task, error);
      return undefined;
    }
  }

  /** For stored state that the controller can run without. It is only read at the start, so the problem lasts until the next one. */
  async load(what: string, loading: Promise<unknown>): Promise<void> {
    try {
      await loading;
    } catch (error) {
      if (this.#options.isDatabaseDown?.()) throw error;
      this.report(`load ${what}`, error, Number.POSITIVE_INFINITY);
    }
  }

  /** Reports the errors that nothing has caught, such as those of timers and sockets. Returns a function that stops this. */
  catchUnhandled(source: Pick<NodeJS.EventEmitter, "on" | "off">): () => void {
    const onException = (error: unknown): void => this.report("finish a background task", error);
    const onRejection = (error: unknown): void => {
      if (!this.#options.isDatabaseDown?.()) onException(error);
    };
    source.on("uncaughtException", onException);
    source.on("unhandledRejection", onRejection);
    return () => {
      source.off("uncaughtException", onException);
      source.off("unhandledRejection", onRejection);
    };
  }

  report(task: Task, error: unknown, lastsMs: number = quietMs): void {
    const { clock, log } = this.#options;
    const text = typeof task === "string" ? task : task.text;
    const nowMs = clock.monotonicMs();
    const known = this.#open.get(text);
    const isLogged = known !== undefined && nowMs - known.loggedMs < quietMs;
    if (!isLogged) log.error({ err: error }, `failed to ${text}`);
    const place: Place = typeof task === "string" ? { kind: "controller", name: hostname() } : task.place;
    // The error stays in the log, because its message can quote data that a viewer may not read.
    const problem = createProblem("internal-error", place, {
      key: `internal error: ${text}`,
      args: { task: text },
      since: known?.problem.since ?? clock.nowMs(),
    });
    this.#open.set(text, { problem, loggedMs: isLogged ? known.loggedMs : nowMs, untilMs: nowMs + lastsMs });
  }
}

/** The same task for everything that reads a cluster's reports, so that one bad report is one problem. */
export function evaluating(kind: "wlbs" | "mscs", name: string): Task {
  return { text: `evaluate the reports of ${name}`, place: { kind, name } };
}
