/** The problems of patch runs and drills: a halt, and maintenance that has outlasted its end time. */
import { zonedTime } from "@bulkhead/core/patching";
import { createProblem, type Place, type Problem } from "@bulkhead/core/problems";
import type { JobRow, JobStepRow } from "@bulkhead/db";
import type { Base } from "../../base/feature.ts";
import { hasFailed } from "../jobs/job-kind.ts";
import { type LiveStateOptions, machineOf, runningRuns, takenSteps } from "./live-state.ts";
import { dataOf, inputOf, isSuperseded, nodeOf, runKinds } from "./stored-run.ts";

/** A halt that leaves no machine out of service has no state to watch, so it is shown for this long. */
const shownMs = 3_600_000;
const recentJobs = 50;
type Options = LiveStateOptions & Pick<Base, "db" | "feed" | "log">;

const isRolling = (kind: JobRow["kind"]): boolean => kind === "release" || kind === "restart";

export class Halts {
  readonly #options: Options;
  /** By machine. */
  readonly #open = new Map<string, { row: JobRow; step: JobStepRow }>();

  constructor(options: Options) {
    this.#options = options;
  }

  async open(): Promise<void> {
    for (const kind of runKinds) {
      const rows = await this.#options.db.jobs.list({ kind, limit: recentJobs, before: null });
      for (const row of rows.toReversed()) this.add(row);
    }
  }

  add(row: JobRow): void {
    // A failed release or restart is a problem only while it leaves a host out of service.
    const isHalt = (step: JobStepRow): boolean =>
      isRolling(row.kind) ? Boolean(dataOf(step).isLeftOut) && !isSuperseded(row, step) : hasFailed(step);
    for (const step of row.steps)
      if (isHalt(step) && !dataOf(step).isResolved) this.#open.set(nodeOf(step), { row, step });
  }

  /** Call it once a second. */
  check(): void {
    const { db, feed, log } = this.#options;
    for (const { row, step } of this.#open.values()) {
      if (!this.#isResolved(row, step)) continue;
      this.#open.delete(nodeOf(step));
      feed.notify();
      // Stored, or the problem would return when an admin drains the machine after a restart of the controller.
      const resolved = { ...step, data: { ...dataOf(step), isResolved: true } };
      db.jobs.put({ jobs: [], steps: [resolved] }).catch((error: unknown) => {
        log.warn({ err: error, job: row.id }, "could not store that a patch run's halt is resolved");
      });
    }
  }

  problems(): Problem[] {
    const { runner, clock } = this.#options;
    const halts = [...this.#open.values()].map(({ row, step }) =>
      createProblem(row.kind === "drill" ? "drill-failed" : "patch-halted", placeOf(step), {
        ...about(step, "patch"),
        args: {
          node: nodeOf(step),
          isRelease: row.kind === "release",
          ...(row.kind === "restart" && { isRestart: true }),
          job: row.id,
          isMaintenance: row.kind === "maintenance",
          stepMessage: step.message,
        },
        since: step.finishedAt ?? row.startedAt,
      }),
    );
    const overdue = takenSteps(runner)
      .filter(({ row, progress }) => progress.phase === "manual" && clock.nowMs() >= inputOf(row).endAt)
      .map(({ row, step }) =>
        createProblem("maintenance-overdue", placeOf(step), {
          ...about(step, "maintenance"),
          args: { node: step.name, job: row.id, by: row.by, until: zonedTime(inputOf(row).endAt, "UTC") },
          since: inputOf(row).endAt,
        }),
      );
    return [...halts, ...overdue];
  }

  #isResolved(row: JobRow, step: JobStepRow): boolean {
    const { runner, clock } = this.#options;
    const finishedAt = step.finishedAt ?? row.startedAt;
    const isRetried = runningRuns(runner).some(
      // A release does not return a host that it finds out of service.
      ({ kind, startedAt, steps }) =>
        !isRolling(kind) && startedAt > finishedAt && steps.some(({ name }) => name === nodeOf(step)),
    );
    const machine = machineOf(this.#options, nodeOf(step));
    if (isRetried || !machine) return true;
    return dataOf(step).isLeftOut ? machine.standing === "serving" : clock.nowMs() - finishedAt >= shownMs;
  }
}

function placeOf(step: JobStepRow): Place {
  const [cluster] = step.clusters;
  if (cluster === undefined) return { kind: "node", name: step.name };
  return { kind: dataOf(step).role === "wlbs" ? "wlbs" : "mscs", name: cluster };
}

/** Names no nodes, because the window of the machine's planned reboot would then hide the problem. */
function about(step: JobStepRow, topic: string): Pick<Problem, "key" | "subject" | "nodes"> {
  const name = nodeOf(step);
  return { key: `${topic} ${name}`, subject: { kind: "node", name }, nodes: [] };
}
