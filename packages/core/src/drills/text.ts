/** The wording of a drill's results. The console, the command line and the exported report share it. */
import { plural } from "../format/format.ts";
import type { Service } from "../services/index.ts";
import type { Measurement } from "./client-meter.ts";
import type { DrilledService, DrillReport, DrillStep } from "./report.ts";

export const actionLabels: Record<DrillStep["action"], string> = {
  drain: "Drain",
  fence: "Drain and fence",
  "drain-crash": "Drain and crash",
  crash: "Crash while serving",
  "fence-active": "Fence while serving",
};

export const verdictLabels: Record<DrillReport["verdict"], string> = {
  running: "In progress",
  passed: "Passed",
  failed: "Failed",
  incomplete: "Incomplete",
};

export const secondsText = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

/** For example "longest 1.8 s, total 3.3 s". */
export function interruptionText({
  connections,
  refused,
  longestMs,
  totalMs,
  hasGaps,
  isIndirect,
}: Measurement): string {
  if (connections === 0 && !isIndirect) return "not measured";
  const several = `longest ${secondsText(longestMs)}, total ${secondsText(totalMs)}`;
  const length = totalMs === 0 ? "none" : totalMs === longestMs ? secondsText(totalMs) : several;
  const refusals = refused > 0 ? `, ${plural(refused, "connection")} refused` : "";
  return `${length}${refusals}${hasGaps ? " (partly measured)" : ""}`;
}

const withoutObservers = ", but not checked from outside";

export function provenText({ isProven, connections }: DrilledService): string {
  return isProven ? `proven${connections === 0 ? withoutObservers : ""}` : "not proven";
}

/** A service's latest proof, as sentences. The date is local. */
export function proofText({ proof }: Pick<Service, "proof">): string {
  if (!proof) return "Failover is not proven by a drill.";
  const day = new Date(proof.at).toLocaleDateString("sv-SE");
  const change = proof.hasChanged
    ? "Its configuration has changed since."
    : "Its configuration is unchanged.";
  return `Failover last proven on ${day}${proof.isMeasured ? "" : withoutObservers}. ${change}${proof.hasFailed ? " A later drill failed." : ""}`;
}
