/** The report of a drill, and the rule for what it proves. */
import { defineMessages, formatList, type Message, paragraph } from "../fleet/index.ts";
import type { Measurement } from "./client-meter.ts";

export interface DrillStep {
  node: string;
  cluster: string;
  /** `drain`, `fence` and `drain-crash` are gentle. `crash` and `fence-active` hit a machine that is serving. */
  action: "drain" | "fence" | "drain-crash" | "crash" | "fence-active";
}

export interface ReportedStep extends DrillStep {
  state: "pending" | "running" | "done" | "skipped" | "failed" | "refused" | "canceled";
  message: string | null;
  startedAt: number | null;
  finishedAt: number | null;
  /** Null unless the drill saw the machine reset. */
  bootIds: { before: string; after: string } | null;
  /** One for each service that was being served, and for each that uses one of those. */
  services: Measurement[];
}

export interface DrilledService extends Measurement {
  /** It was served without each machine of its cluster or pair in turn. */
  isProven: boolean;
}

export interface DrillReport {
  /** The ID of its job. */
  id: string;
  title: string;
  by: string;
  reason: string | null;
  isHard: boolean;
  /** `incomplete`: canceled, or out of time. */
  verdict: "running" | "passed" | "failed" | "incomplete";
  summary: string | null;
  startedAt: number;
  finishedAt: number | null;
  steps: ReportedStep[];
  services: DrilledService[];
}

/** `isCrashed`: the node's pair has no fencing, so the node resets itself, as a host does. */
export function drillAction(role: string | null, isHard: boolean, isCrashed = false): DrillStep["action"] {
  if (role === "wlbs") return isHard ? "crash" : "drain";
  if (isCrashed) return isHard ? "crash" : "drain-crash";
  return isHard ? "fence-active" : "fence";
}

export function unmeasured(service: string): Measurement {
  return { service, connections: 0, refused: 0, longestMs: 0, totalMs: 0, hasGaps: true };
}

/** `whole`: the clusters and pairs of which every machine has a step. */
export function drilledServices(steps: readonly ReportedStep[], whole: readonly string[]): DrilledService[] {
  const all = steps.flatMap(({ cluster, services }) => services.map((part) => ({ ...part, cluster })));
  return [...Map.groupBy(all, ({ service }) => service)].map(([service, parts]) => {
    const direct = parts.filter(({ isIndirect }) => !isIndirect);
    const cluster = direct[0]?.cluster ?? "";
    const own = steps.filter((step) => step.cluster === cluster);
    const sum = (key: "connections" | "refused" | "totalMs"): number =>
      parts.reduce((total, part) => total + part[key], 0);
    return {
      service,
      connections: sum("connections"),
      refused: sum("refused"),
      longestMs: Math.max(...parts.map(({ longestMs }) => longestMs)),
      totalMs: sum("totalMs"),
      hasGaps: parts.some(({ hasGaps }) => hasGaps),
      ...(direct.length < parts.length && { isIndirect: true as const }),
      isProven:
        whole.includes(cluster) && own.every(({ state }) => state === "done") && direct.length === own.length,
    };
  });
}

const say = defineMessages({
  passed: () => "The drill passed.",
  failed: ({ node, message }: ReportedStep) => `The drill failed at ${node}. ${message}`,
  canceled: (by: string) => `Canceled by ${by}.`,
  "out-of-time": () => "The drill reached its end time.",
  "machine-removed": () => "A machine was removed.",
  "not-run": (nodes: string[]) => `Steps that did not run: ${formatList(nodes)}.`,
});

/** For a drill that has ended. */
export function drillOutcome(
  steps: readonly ReportedStep[],
  canceledBy: string | null,
): { verdict: DrillReport["verdict"]; summary: Message } {
  if (steps.every(({ state }) => state === "done")) return { verdict: "passed", summary: say("passed") };
  const failed = steps.find(({ state }) => state === "failed" || state === "refused");
  const left = steps.filter(({ state }) => state === "pending" || state === "skipped");
  const rest = left.length > 0 && say("not-run", [...new Set(left.map(({ node }) => node))]);
  if (failed) return { verdict: "failed", summary: paragraph(say("failed", failed), rest) };
  const cause = left.some(({ state }) => state === "pending") ? "out-of-time" : "machine-removed";
  const why = canceledBy === null ? say(cause) : say("canceled", canceledBy);
  return { verdict: "incomplete", summary: paragraph(why, rest) };
}
