/** Times as people write them on a command line. */

const secondsOf: Record<string, number> = { "": 1, s: 1, m: 60, h: 3600 };

export const durationForm = "Write a duration from 1s to 24h, for example 60s, 5m or 2h.";

/** `60`, `60s`, `5m`, `2h` as whole seconds. Null = none from 1 s to 24 h: say then `durationForm`. */
export function readSeconds(text: string): number | null {
  const [, digits = "", unit = ""] = /^(\d{1,6})([smh]?)$/.exec(text.trim()) ?? [];
  const seconds = Number(digits) * (secondsOf[unit] ?? 0);
  return seconds >= 1 && seconds <= 86_400 ? seconds : null;
}
