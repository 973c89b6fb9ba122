/** Runs a piece of work at the start of each minute, and never twice at once. */
import type { Base } from "./feature.ts";

const minuteMs = 60_000;

export interface EveryMinute {
  /** Call this every second. */
  check(): void;
  /** Resolves when the running work has finished. */
  finished(): Promise<void>;
}

/** `work` gets the start of its minute. If it fails, `failure` is logged, and that minute is left out. */
export function everyMinute(
  { clock, log }: Pick<Base, "clock" | "log">,
  failure: string,
  work: (at: number) => Promise<void>,
): EveryMinute {
  let last = Math.floor(clock.nowMs() / minuteMs);
  let running: Promise<void> | null = null;
  return {
    check(): void {
      const minute = Math.floor(clock.nowMs() / minuteMs);
      if (minute === last || running) return;
      last = minute;
      running = work(minute * minuteMs)
        .catch((error: unknown) => log.warn({ err: error }, failure))
        .finally(() => (running = null));
    },
    finished: async () => await (running ?? undefined),
  };
}
