/** Remembers when one timer last ran on this host, and plans its start from the last run on any host. */
import {
  calendarBase,
  isCalendarOnly,
  isCredibleRun,
  planTimerStart,
  type TimerStart,
} from "@bulkhead/core/wlbs";
import type { Clock } from "@bulkhead/runtime";
import type { TimerFacts, WorkerSystem } from "./worker-system.ts";

/** The time of a run is converted between two clocks, so each reading differs slightly. */
const jitterMs = 1_000;

export class TimerSchedule {
  readonly #system: Pick<WorkerSystem, "nextElapse">;
  readonly #clock: Clock;
  #lastRunAt = 0;
  #calendar: { question: string; nextAt: number | null } | null = null;

  constructor(system: Pick<WorkerSystem, "nextElapse">, clock: Clock) {
    this.#system = system;
    this.#clock = clock;
  }

  /** In epoch ms. */
  get lastRunAt(): number | null {
    return this.#lastRunAt > 0 && isCredibleRun(this.#lastRunAt, this.#clock.nowMs())
      ? this.#lastRunAt
      : null;
  }

  observe({ settings, stampAt: stamp, ranMsAgo }: TimerFacts): void {
    // systemd also stamps a timer's first start, from which only a calendar counts.
    const stampAt = isCalendarOnly(settings) ? stamp : null;
    const now = this.#clock.nowMs();
    const known = Math.max(
      this.lastRunAt ?? 0,
      stampAt !== null && isCredibleRun(stampAt, now) ? stampAt : 0,
    );
    const ranAt = ranMsAgo === null ? 0 : Math.ceil(now - ranMsAgo);
    this.#lastRunAt = ranAt > known + jitterMs ? ranAt : known;
  }

  async plan(
    { settings, sinceBootMs }: TimerFacts,
    { sharedRunAt, grantedAt }: { sharedRunAt: number | null; grantedAt: number },
  ): Promise<TimerStart> {
    const now = this.#clock.nowMs();
    const runs = [this.lastRunAt, sharedRunAt].flatMap((at) =>
      at !== null && isCredibleRun(at, now) ? at : [],
    );
    const lastRunAt = runs.length > 0 ? Math.max(...runs) : null;
    const needsCalendar = lastRunAt !== null && settings.calendars.length > 0 && !isCalendarOnly(settings);
    const nextCalendarAt = needsCalendar
      ? await this.#nextElapse(settings.calendars, calendarBase(settings, lastRunAt, grantedAt))
      : null;
    return planTimerStart(settings, { lastRunAt, nextCalendarAt, bootedAt: now - sinceBootMs, now });
  }

  /** Cached, because a timer that waits is checked every second. */
  async #nextElapse(calendars: readonly string[], after: number): Promise<number | null> {
    const question = JSON.stringify([calendars, after]);
    if (this.#calendar?.question !== question)
      this.#calendar = { question, nextAt: await this.#system.nextElapse(calendars, after) };
    return this.#calendar.nextAt;
  }
}
