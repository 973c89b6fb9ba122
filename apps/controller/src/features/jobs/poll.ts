/**
 * The loop in which a job's step waits for machines. A step cannot trust that a command has arrived, and a restarted controller has
 * forgotten what it sent. So the step repeats a check, which reads the machines' state, sends whatever is missing, and either has a
 * result or says why it waits. Every command must therefore be safe to repeat.
 *
 * Some work takes hours, so the loop gives up only after a time without progress. That proves nothing about a machine, and the check
 * itself says which result follows from it.
 */
import type { Message } from "@bulkhead/core/fleet";
import type { Clock } from "@bulkhead/runtime";
import type { StepStatus } from "./job-kind.ts";

export type Polled<Result> = { result: Result } | Pending<Result>;

interface Pending<Result> {
  /** Without one, the previous status stays. */
  status?: StepStatus;
  /** A machine reports that it is working, so `patienceMs` starts again. */
  isBusy?: boolean;
  /** The result if `patienceMs` has passed. */
  ifOverdue?: Result;
  /** Default: one second. */
  pauseMs?: number;
}

export type PollCheck<Result> = (sender: Sender) => Polled<Result> | Promise<Polled<Result>>;

/** Remembers the command that one loop has last sent. */
export class Sender {
  attempts = 0;
  /** Why the last attempt was not accepted. */
  error: Message | null = null;
  readonly #clock: Clock;
  #sentAtMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  hasSentWithin(ms: number): boolean {
    return this.#clock.monotonicMs() - this.#sentAtMs < ms;
  }

  async send<Answer extends Pick<Sender, "error">>(command: () => Promise<Answer>): Promise<Answer> {
    const answer = await command();
    this.error = answer.error;
    this.attempts++;
    this.#sentAtMs = this.#clock.monotonicMs();
    return answer;
  }
}

interface Loop {
  clock: Clock;
  patienceMs: number;
  show(status: StepStatus): void;
  pause(ms: number): Promise<unknown>;
}

export async function poll<Result>(check: PollCheck<Result>, loop: Loop): Promise<Result> {
  const { clock, patienceMs } = loop;
  const sender = new Sender(clock);
  for (let busyAtMs = clock.monotonicMs(); ;) {
    const polled = await check(sender);
    if ("result" in polled) return polled.result;
    const { status, isBusy, ifOverdue, pauseMs = 1_000 } = polled;
    if (status) loop.show(status);
    if (isBusy) busyAtMs = clock.monotonicMs();
    if (ifOverdue !== undefined && clock.monotonicMs() - busyAtMs >= patienceMs) return ifOverdue;
    if (pauseMs > 0) await loop.pause(pauseMs);
  }
}
