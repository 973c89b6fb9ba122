/** Decisions about a patch run as a whole: when it takes the next machine, and what it reports at the end. */
import { defineMessages, formatList, type Message, paragraph, verbatim } from "../fleet/index.ts";
import { nodeTarget, type PatchSettings, patchCommand, zonedTime } from "./request.ts";

export interface RunState {
  settings: PatchSettings;
  startAt: number;
  endAt: number;
  pausedBy: string | null;
  canceledBy: string | null;
  steps: readonly { name: string; state: string; message: string | null; isIncomplete?: boolean }[];
}

export type RunVerdict = { kind: "go" | "over" } | { kind: "wait"; text: Message };

const say = defineMessages({
  paused: (by: string) => `Paused by ${by}.`,
  scheduled: (at: number) => `Scheduled for ${zonedTime(at, "UTC")}.`,
  finished: () => "The run finished.",
  canceled: (by: string) => `Canceled by ${by}.`,
  "out-of-time": (at: number) => `The run reached its end time, ${zonedTime(at, "UTC")}.`,
  halted: ({ name, message }: RunState["steps"][number]) => `Halted at ${name}. ${message}`,
  done: (nodes: string[]) => `Done: ${formatList(nodes)}.`,
  "old-code": (nodes: string[]) =>
    `Old code may still run on ${formatList(nodes)}. Each machine's result says why.`,
  "not-started": (nodes: string[]) => `Not started: ${formatList(nodes)}.`,
  continue: (settings: PatchSettings, targets: string[], isHalted: boolean) =>
    `To continue${isHalted ? " after that" : ""}, run ${patchCommand({ ...settings, targets, startAt: null, endAt: null })}`,
});

const hasHalted = ({ state }: { state: string }): boolean => state === "failed" || state === "refused";

/** Whether the run may take another machine. A machine that is already taken is always finished. */
export function runVerdict(run: RunState, now: number): RunVerdict {
  const { startAt, endAt, pausedBy, canceledBy, steps } = run;
  if (canceledBy !== null || steps.some(hasHalted) || now >= endAt) return { kind: "over" };
  if (pausedBy !== null) return { kind: "wait", text: say("paused", pausedBy) };
  return now < startAt ? { kind: "wait", text: say("scheduled", startAt) } : { kind: "go" };
}

/** Why the run stopped early, and how to continue. Null if it finished. `clusters`: all names of clusters and pairs. */
export function runSummary(
  { settings, endAt, canceledBy, steps }: RunState,
  clusters: readonly string[] = [],
): Message | null {
  const list = (code: "done" | "old-code" | "not-started", some: RunState["steps"]): Message | null => {
    const names = some.map(({ name }) => name);
    return names.length === 0 ? null : say(code, names);
  };
  const done = steps.filter(({ state }) => state === "done");
  const open = steps.filter(({ state }) => state !== "done" && state !== "skipped");
  const incomplete = done.filter(({ isIncomplete }) => isIncomplete);
  // Without a summary, the machines are reported as patched.
  if (open.length === 0)
    return incomplete.length > 0 ? paragraph(say("finished"), list("old-code", incomplete)) : null;
  const stopped = canceledBy === null ? say("out-of-time", endAt) : say("canceled", canceledBy);
  if (settings.update === "manual") {
    const results = open.flatMap(({ message }) => (message ? verbatim(message) : []));
    return paragraph((canceledBy !== null || results.length === 0) && stopped, ...results);
  }
  const halted = steps.find(hasHalted);
  const pending = steps.filter(({ state }) => state === "pending");
  const targets = open.map(({ name }) => nodeTarget(name, clusters));
  return paragraph(
    halted ? say("halted", halted) : stopped,
    list("done", done),
    list("old-code", incomplete),
    list("not-started", pending),
    say("continue", settings, targets, halted !== undefined),
  );
}
