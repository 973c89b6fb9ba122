/** Summarizes what the lab's client has seen. */
import { percent } from "@bulkhead/core/format";
import { ago, table } from "../output.ts";

interface Counts {
  /** Includes the responses that `backEndAway` counts. */
  byHost: Record<string, number>;
  backEndAway: number;
  failed: number;
}

export interface LabTraffic {
  total: Counts;
  /** One entry per second. `at` is in epoch seconds. */
  history: (Counts & { at: number })[];
  lastError: { at: string; message: string } | null;
  latencyMsMedian: number | null;
}

const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0);
const answered = (all: readonly Counts[]): number => sum(all.flatMap(({ byHost }) => Object.values(byHost)));

export function trafficText(traffic: LabTraffic | null, now = Date.now()): string {
  if (traffic === null) return "The lab's client has not reported yet.";
  const { total, history, lastError, latencyMsMedian } = traffic;
  const last = (seconds: number) => history.filter(({ at }) => at > now / 1000 - seconds);
  const hosts = Object.keys(total.byHost).sort();
  const row = (label: string, all: readonly Counts[]): string[] => {
    const withoutDatabase = sum(all.map(({ backEndAway }) => backEndAway));
    const counts = [answered(all) - withoutDatabase, withoutDatabase, sum(all.map(({ failed }) => failed))];
    const shareOf = (host: string) =>
      percent(sum(all.map(({ byHost }) => byHost[host] ?? 0)), answered(all) || 1);
    return [label, ...counts.map(String), ...hosts.map(shareOf)];
  };
  return [
    table(
      ["requests", "served", "no database", "failed", ...hosts],
      [row("last 10 s", last(10)), row("last 2 min", last(120)), row("total", [total])],
    ),
    "",
    ...(latencyMsMedian === null ? [] : [`Median response time: ${latencyMsMedian.toFixed(1)} ms`]),
    `Last failure: ${lastError ? `${lastError.message}, ${ago(Date.parse(lastError.at), now)}` : "none"}`,
    "For each second's counts, add --json.",
  ].join("\n");
}
