/** A node's CPU, memory, disks and updates in words, for the console and the command line. */
import { usedPercentOf } from "@bulkhead/core/fleet";
import { bytes, duration } from "@bulkhead/core/format";
import type { MachineUsage, NodeUsage } from "./context-nodes.ts";

export interface Reading {
  /** Sorts a table. Null if there is no value. */
  value: number | null;
  /** Fits a table cell. */
  text: string;
  details: string[];
  needsAttention: boolean;
}

export const usageTerms = ["CPU", "Memory", "Disk", "Updates"] as const;
export type UsageTerm = (typeof usageTerms)[number];

/** A count from older package lists says little, so it shows their age. */
const oldListsMs = 7 * 86_400_000;

const missing = {
  offline: { text: "–", why: "The node is offline." },
  "old-agent": { text: "not reported", why: "The agent is too old to report usage. Update it." },
  "no-answer": { text: "no answer", why: "The agent did not answer." },
};

/** Null if the node has reported its usage. */
export function whyNoUsage({ state }: NodeUsage): string | null {
  return state === "reported" ? null : missing[state].why;
}

export function usageReading(term: UsageTerm, { state, usage }: NodeUsage): Reading {
  if (usage) return readers[term](usage);
  const { text, why } = missing[state === "reported" ? "no-answer" : state];
  return noValue(text, why);
}

type Amount = MachineUsage["memory"];

const percentOf = ({ usedBytes, totalBytes }: Amount): number =>
  usedPercentOf(totalBytes - usedBytes, totalBytes);
const amountText = ({ usedBytes, totalBytes }: Amount): string =>
  `${bytes(usedBytes)} of ${bytes(totalBytes)}`;

function noValue(text: string, why: string): Reading {
  return { value: null, text, details: [why], needsAttention: false };
}

function percentage(value: number, details: string[], needsAttention = false): Reading {
  return { value, text: `${value} %`, details, needsAttention };
}

const readers: Record<UsageTerm, (usage: MachineUsage) => Reading> = {
  CPU: ({ cpu: { percent, cores } }) =>
    percentage(percent, [`${Number(cores.toFixed(2))} ${cores === 1 ? "core" : "cores"}`]),
  Memory: ({ memory }) => percentage(percentOf(memory), [amountText(memory)]),
  Disk: ({ disks }) => {
    const sorted = disks.toSorted((a, b) => percentOf(b) - percentOf(a));
    if (!sorted[0]) return noValue("–", "No local disk is watched.");
    const details = sorted.map(
      (disk) => `${amountText(disk)} on ${disk.path}${disk.isLow ? " (nearly full)" : ""}`,
    );
    return percentage(
      percentOf(sorted[0]),
      details,
      disks.some(({ isLow }) => isLow),
    );
  },
  Updates: ({ updates }) => {
    if (updates.state === "unknown") return noValue("unknown", updates.reason);
    if (updates.state === "counting") return noValue("counting", "The agent is reading the package lists.");
    const { count, security, listsAgeMs } = updates;
    const age = `${duration(listsAgeMs)} old`;
    const isOld = listsAgeMs > oldListsMs;
    const note = security ? ` (${security} security)` : isOld ? ` (${age})` : "";
    return {
      value: count,
      text: `${count || "none"}${note}`,
      details: [`Package lists are ${age}`],
      needsAttention: Boolean(security),
    };
  },
};
