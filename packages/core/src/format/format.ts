/** Formats numbers and times for display. The current time is always a parameter. */

/** Avoids `Intl`, because loading its locale data slows down the start of a command. */
function grouped(value: number): string {
  return value.toFixed(0).replace(/\B(?=(\d{3})+$)/g, ",");
}

/** The form of a number depends on its rounded value. Otherwise "0.9 s" would be followed by both "1.0 s" and "1 s". */
function roundsBelow(value: number, limit: number): boolean {
  return Number(value.toFixed(1)) < limit;
}

/** For example "1,204". A missing value is shown as a dash, never as zero. */
export function count(value: number | null | undefined): string {
  return value === null || value === undefined ? "–" : grouped(value);
}

/** For example "33.3 %". It has one decimal, because the shares of 32 hosts differ by less than one percent. */
export function percent(part: number, whole: number): string {
  return whole <= 0 ? "–" : `${((part / whole) * 100).toFixed(1)} %`;
}

/** For example "1,240" or "0.4", without a unit. Small rates keep a decimal, so that they do not round to zero. */
export function rate(value: number | null | undefined): string {
  if (value === null || value === undefined) return "–";
  return value > 0 && roundsBelow(value, 10) ? value.toFixed(1) : grouped(value);
}

const byteUnits = ["B", "kB", "MB", "GB", "TB"];

/** For example "12.4 MB/s", in decimal units. */
export function bytesPerSecond(value: number | null | undefined): string {
  if (value === null || value === undefined) return "–";
  let step = 0;
  while (step < byteUnits.length - 1 && Math.round(value / 1000 ** step) >= 1000) step += 1;
  const scaled = value / 1000 ** step;
  return `${scaled.toFixed(step > 0 && roundsBelow(scaled, 100) ? 1 : 0)} ${byteUnits[step]}/s`;
}

/** For example "12.4 MB", in decimal units. */
export function bytes(value: number | null | undefined): string {
  return bytesPerSecond(value).replace("/s", "");
}

/** For example "0.8 s", "3 min" or "5 d". Deliberately coarse, since the exact time is in the tooltip. */
export function duration(ms: number): string {
  const s = Math.max(0, ms) / 1000;
  if (roundsBelow(s, 1)) return `${s.toFixed(1)} s`;
  if (s < 90) return `${Math.round(s)} s`;
  if (s < 90 * 60) return `${Math.round(s / 60)} min`;
  if (s < 36 * 3600) return `${Math.round(s / 3600)} h`;
  return `${Math.round(s / 86400)} d`;
}

const twentyYearsMs = 20 * 365 * 86_400_000;

/** False for the 0 that agents report for an unknown time, and for the time of a machine that booted without a clock. */
export function isKnownTime(at: number, now: number): boolean {
  return at > 0 && now - at < twentyYearsMs;
}

/** For example "14 s ago". A time less than a second ago, or in the future because of clock skew, is "just now". */
export function ago(at: number, now: number): string {
  if (now - at >= twentyYearsMs) return "at an unknown time";
  return now - at < 1000 ? "just now" : `${duration(now - at)} ago`;
}

/** For example "in 14 min", or "over" once the time has passed. */
export function until(at: number, now: number): string {
  return at <= now ? "over" : `in ${duration(at - now)}`;
}

/** A timestamp in both local time and UTC, for tooltips. */
export function instant(at: number): string {
  const date = new Date(at);
  return `${date.toLocaleString()} local\n${date.toISOString()} UTC`;
}

/** For example "2026-03-01 14:05 UTC". */
export function utcTime(at: number | Date): string {
  return `${new Date(at).toISOString().slice(0, 16).replace("T", " ")} UTC`;
}

/** For a point in a database's history, where a second matters. */
export function utcSecond(at: number): string {
  return `${new Date(at).toISOString().slice(0, 19).replace("T", " ")} UTC`;
}

/** Ranges of time, in whole seconds that lie within them. A null end is the present. */
export function rangesText(
  ranges: readonly { from: number; to: number | null }[],
  timeText: (at: number) => string,
): string[] {
  return ranges.flatMap(({ from, to }) => {
    const [first, last] = [
      Math.ceil(from / 1_000) * 1_000,
      to === null ? null : Math.floor(to / 1_000) * 1_000,
    ];
    return first > (last ?? first) ? [] : `${timeText(first)} to ${last === null ? "now" : timeText(last)}`;
  });
}

/** First eight characters of a hash. */
export function shortHash(hash: string): string {
  return hash.slice(0, 8);
}

/** A count with its noun, such as "1 host" or "3 hosts". */
export function plural(n: number, one: string, many = `${one}s`): string {
  return `${count(n)} ${n === 1 ? one : many}`;
}
