/**
 * Decides how a host starts a timer, so that it continues the schedule of the previous host. systemd knows only its own machine's
 * runs, and treats each start of a timer like a boot. All times are in epoch ms.
 */

/** The hosts' clocks may differ by this much. */
const SKEW_MS = 60_000;

/** Each duration is the shortest of its kind, or null if the timer has none. */
export interface TimerSettings {
  isPersistent: boolean;
  /** The values of `OnCalendar`. */
  calendars: readonly string[];
  /** `OnBootSec` or `OnStartupSec`. */
  afterBootMs: number | null;
  /** `OnActiveSec`. */
  afterStartMs: number | null;
  /** `OnUnitActiveSec` or `OnUnitInactiveSec`. */
  intervalMs: number | null;
}

export interface TimerHistory {
  lastRunAt: number | null;
  /** The first time of its calendars after `calendarBase`. */
  nextCalendarAt: number | null;
  bootedAt: number;
  now: number;
}

export interface TimerStart {
  /** The timer stays stopped until then. */
  at: number;
  /** The last run that systemd must find in its stamp file. Null for no file, which would suppress `OnBootSec`. */
  stampAt: number | null;
  /** A run is due that the timer would not trigger. */
  startsService: boolean;
  /** The run depends on `OnBootSec`, which fires only once each time that systemd loads the timer. */
  needsReload?: true;
}

/** A run far in the future comes from a wrong clock, and must not suspend the timer. */
export const isCredibleRun = (at: number, now: number): boolean => at <= now + SKEW_MS;

export const isCalendarOnly = ({ afterBootMs, afterStartMs, intervalMs }: TimerSettings): boolean =>
  afterBootMs === null && afterStartMs === null && intervalMs === null;

/** Only a persistent timer makes up for a run that was due before this host got the worker. */
export function calendarBase({ isPersistent }: TimerSettings, lastRunAt: number, grantedAt: number): number {
  return isPersistent ? lastRunAt : Math.max(lastRunAt, grantedAt);
}

export function planTimerStart(timer: TimerSettings, history: TimerHistory): TimerStart {
  const { isPersistent, calendars, afterBootMs, afterStartMs, intervalMs } = timer;
  const { lastRunAt, nextCalendarAt, bootedAt, now } = history;
  const start = { at: now, stampAt: null, startsService: false };
  if (lastRunAt === null) return start;
  // systemd ignores a stamp that is not in the past.
  if (isCalendarOnly(timer)) return { ...start, at: lastRunAt + 1, stampAt: isPersistent ? lastRunAt : null };
  const never = Number.POSITIVE_INFINITY;
  // Such a timer runs once per boot.
  if (intervalMs === null && calendars.length === 0)
    return lastRunAt < bootedAt ? start : { ...start, at: never };
  const dueAt = Math.min(lastRunAt + (intervalMs ?? never), nextCalendarAt ?? never);
  const firesAtOnce = afterBootMs !== null && bootedAt + afterBootMs <= now;
  if (firesAtOnce) return { ...start, at: dueAt, needsReload: true };
  return afterStartMs === null
    ? { ...start, at: dueAt, startsService: true }
    : { ...start, at: dueAt - afterStartMs };
}
