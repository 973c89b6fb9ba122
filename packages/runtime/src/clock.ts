/**
 * A process's injectable clock. Code that waits takes a `Clock`, so that tests can advance time manually. Use `nowMs`
 * for display and logs, and `monotonicMs`, which never jumps, for timeouts.
 */
export interface Clock {
  /** Unix time in milliseconds. May jump when the system time is set. */
  nowMs(): number;
  /** Milliseconds since an arbitrary start. Never decreases. */
  monotonicMs(): number;
  /** Calls `wake` once after at least `delayMs`. Returns a function that cancels the timer. */
  after(delayMs: number, wake: () => void): () => void;
}

/** The real system clock. */
export const systemClock: Clock = {
  nowMs: () => Date.now(),
  monotonicMs: () => performance.now(),
  after(delayMs, wake) {
    // Round up: Node.js truncates fractions, and a caller that wakes too early has to sleep again.
    const timer = setTimeout(wake, Math.max(0, Math.ceil(delayMs)));
    return () => clearTimeout(timer);
  },
};

export interface WaitContext {
  clock: Clock;
  /** True once the service module has stopped, which ends every wait. */
  isStopped(): boolean;
}

export function sleep(clock: Pick<Clock, "after">, delayMs: number): Promise<void> {
  return new Promise((resolve) => {
    clock.after(delayMs, resolve);
  });
}

/** Returns true as soon as the condition holds, or false after `limitMs` or when stopped. */
export async function waitUntil(
  waiting: WaitContext,
  limitMs: number,
  condition: () => Promise<boolean>,
): Promise<boolean> {
  const until = waiting.clock.monotonicMs() + limitMs;
  while (!waiting.isStopped()) {
    if (await condition()) return true;
    if (waiting.clock.monotonicMs() >= until) return false;
    await sleep(waiting.clock, 250);
  }
  return false;
}
