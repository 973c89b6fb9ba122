/** The readiness report as data, and the words that the console and the command line share. */
import { plural } from "../format/format.ts";
import type { Fix, Place } from "../problems/index.ts";

/** Worst first. `unchecked`: the check could not run, so it may hide something serious. */
export const riskSeverities = ["serious", "unchecked", "warning", "note"] as const;
export type RiskSeverity = (typeof riskSeverities)[number];

export interface RiskAcceptance {
  /** The risk's ID. */
  id: string;
  formerId?: string;
  currentId?: string;
  place: Place;
  /** The acceptance does not apply while the risk is worse than this. */
  severity: RiskSeverity;
  /** The risk's message when it was accepted. */
  message: string;
  reason: string;
  by: string;
  /** Epoch milliseconds. */
  at: number;
}

export interface Risk extends Fix {
  /** Stable between runs. It begins with the name of the cluster or pair, or with `controller`, and a colon. */
  id: string;
  /** Its ID in version 0.4, if that differs. Commands accept both. */
  formerId?: string;
  /** A risk that was accepted under its former ID keeps that one. This is the ID that it has otherwise. */
  currentId?: string;
  /** The values that tell a plan's warning or a validation's finding from the others with its code. */
  about?: string[];
  /** A `problem` is wrong now, and cannot be accepted. */
  source: "problem" | "check" | "validation" | "plan";
  /** A problem code, the ID of a validation test, or the rule of a plan warning. */
  code: string;
  severity: RiskSeverity;
  place: Place;
  /** The port rule or group; null if the risk is not limited to one. */
  service: string | null;
  /** Empty if it is not limited to some nodes. */
  nodes: string[];
  message: string;
  evidence: string[];
  fix: string;
  acceptance: RiskAcceptance | null;
}

export interface ReadinessReport {
  /** When the oldest of its facts was collected, in epoch milliseconds. */
  checkedAt: number;
  /** The clusters and pairs that it covers, and `controller`. */
  covers: string[];
  /** Ignores accepted risks. `incomplete`: nothing serious was found, but some checks could not run. */
  verdict: "ready" | "incomplete" | "not-ready";
  /** Worst first, and accepted ones last. */
  risks: Risk[];
  /** The checks that found nothing, as sentences. Empty in the report of a single node or service. */
  passed?: string[];
  /** Acceptances of risks that were not found. They apply again if the risk returns. */
  unusedAcceptances: RiskAcceptance[];
}

export const verdictLabels: Record<ReadinessReport["verdict"], string> = {
  ready: "Ready",
  incomplete: "Not fully checked",
  "not-ready": "Not ready",
};

/** For example "2 serious, 1 warning, 3 accepted". */
export function riskCountsText(risks: readonly Risk[]): string {
  const open = risks.filter(({ acceptance }) => acceptance === null);
  const count = (wanted: RiskSeverity): number => open.filter(({ severity }) => severity === wanted).length;
  const parts = [
    `${count("serious")} serious`,
    `${count("unchecked")} not checked`,
    plural(count("warning"), "warning"),
    plural(count("note"), "note"),
    `${risks.length - open.length} accepted`,
  ];
  return parts.filter((part) => !part.startsWith("0 ")).join(", ") || "no risks found";
}
