/** Decisions about a patch run as a whole: when it takes the next machine, and what it reports at the end. */
import { formatList } from "../fleet/index.ts";
import { nodeTarget, type PatchSettings, patchCommand, zonedTime } from "./request.ts";

export interface RunState {
  settings: PatchSettings;
  startAt: number;
  endAt: number;
  pausedBy: string | null;
  canceledBy: string | null;
  steps: readonly { name: string; state: string; message: string | null; isIncomplete?: boolean }[];
}

export type RunVerdict = { kind: "go" | "over" } | { kind: "wait"; text: string };

const hasHalted = ({ state }: { state: string }): boolean => state === "failed" || state === "refused";

/** Whether the run may take another machine. A machine that is already taken is always finished. */
export function runVerdict(run: RunState, now: number): RunVerdict {
  const { startAt, endAt, pausedBy, canceledBy, steps } = run;
  if (canceledBy !== null || steps.some(hasHalted) || now >= endAt) return { kind: "over" };
  if (pausedBy !== null) return { kind: "wait", text: `Paused by ${pausedBy}.` };
  return now < startAt
    ? { kind: "wait", text: `Scheduled for ${zonedTime(startAt, "UTC")}.` }
    : { kind: "go" };
}

/** Why the run stopped early, and how to continue. Null if it finished. `clusters`: all names of clusters and pairs. */
export function runSummary(
  { settings, endAt, canceledBy, steps }: RunState,
  clusters: readonly string[] = [],
): string | null {
  const open = steps.filter(({ state }) => state !== "done" && state !== "skipped");
  const incomplete = steps
    .filter((step) => step.state === "done" && step.isIncomplete)
    .map(({ name }) => name);
  const caveats =
    incomplete.length === 0
      ? []
      : [`Old code may still run on ${formatList(incomplete)}. Each machine's result says why.`];
  // Without a summary, the machines are reported as patched.
  if (open.length === 0) return caveats[0] ? `The run finished. ${caveats[0]}` : null;
  const halted = steps.find(hasHalted);
  const stopped =
    canceledBy === null
      ? `The run reached its end time, ${zonedTime(endAt, "UTC")}.`
      : `Canceled by ${canceledBy}.`;
  if (settings.update === "manual")
    return (
      [...(canceledBy === null ? [] : [stopped]), ...open.flatMap(({ message }) => message ?? [])].join(
        " ",
      ) || stopped
    );
  const list = (label: string, state: string): string[] => {
    const names = steps.filter((step) => step.state === state).map(({ name }) => name);
    return names.length === 0 ? [] : [`${label}: ${formatList(names)}.`];
  };
  const targets = open.map(({ name }) => nodeTarget(name, clusters));
  return [
    halted ? `Halted at ${halted.name}. ${halted.message}` : stopped,
    ...list("Done", "done"),
    ...caveats,
    ...list("Not started", "pending"),
    `To continue${halted ? " after that" : ""}, run ${patchCommand({ ...settings, targets, startAt: null, endAt: null })}`,
  ].join(" ");
}
