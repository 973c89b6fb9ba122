/** Decisions about a rolling restart as a whole. Each host's turn is that of a release. */
import {
  createRefusal,
  defineMessages,
  formatList,
  type Message,
  paragraph,
  shellLine,
  verbatim,
} from "../fleet/index.ts";

export interface RestartStep {
  name: string;
  state: string;
  message: string | null;
}

export const sayRestart = defineMessages({
  "no-application": (cluster: string) =>
    createRefusal("B-restart-unit", [["wlbs-cluster", cluster]], {
      message: `The fleet file names no application for ${cluster}`,
      reason: "A rolling restart restarts the units of the application.",
      fix: "Add application to the cluster, with its units.",
    }),
  restarted: (nodes: string[]) => `Restarted the application on ${formatList(nodes)}.`,
  skipped: (nodes: string[]) => `Skipped: ${formatList(nodes)}.`,
  "not-started": (nodes: string[]) => `Not restarted: ${formatList(nodes)}.`,
  canceled: (by: string) => `Canceled by ${by}.`,
  "see-log": (job: string, node: string) =>
    `For the application's log, run bulkhead jobs output ${shellLine([job, node])}.`,
  step: (node: string, status: string) => `${node}: ${status}`,
});

/** The step at which the restart has stopped, if any. */
export function haltedStep<Step extends RestartStep>(steps: readonly Step[]): Step | undefined {
  return steps.find(({ state }) => state === "failed" || state === "refused");
}

export function restartSummary(steps: readonly RestartStep[], canceledBy: string | null): Message {
  const list = (code: "restarted" | "skipped" | "not-started", state: string): Message | null => {
    const nodes = steps.filter((step) => step.state === state).map(({ name }) => name);
    return nodes.length > 0 ? sayRestart(code, nodes) : null;
  };
  return paragraph(
    canceledBy !== null && sayRestart("canceled", canceledBy),
    verbatim(haltedStep(steps)?.message),
    list("restarted", "done"),
    list("skipped", "skipped"),
    list("not-started", "pending"),
  );
}
