/** Has a node run the release script for one step, and stores the script's output. */
import type { ReleaseRequest, ScriptReport } from "@bulkhead/core/releases";
import type { Db, JobStepRow } from "@bulkhead/db";
import { type NodeCommandOptions, type Outcome, readReport, sendCommand } from "../patching/node-commands.ts";

type Options = NodeCommandOptions & { db: Pick<Db, "jobs"> };

interface Call extends Pick<ReleaseRequest, "cluster" | "updateTimeoutS"> {
  phase: "migrate" | "install";
  version: string;
  previous: string | null;
}

/** Asks whether the node could run the script. With `isQueued`, the job ahead may still be using the node. */
export function checkScript(options: NodeCommandOptions, node: string, isQueued = false): Promise<Outcome> {
  const args = { update: "release", isQueued: String(isQueued) };
  return sendCommand(options, node, { verb: "patch.check", args });
}

export class ScriptCall {
  readonly #options: Options;
  readonly #step: JobStepRow;
  readonly #node: string;
  /** The node runs the script at most once for this ID. */
  readonly #id: string;
  #storedOutput = "";

  constructor(options: Options, step: JobStepRow, node: string) {
    this.#options = options;
    this.#step = step;
    this.#node = node;
    this.#id = `${step.jobId}-${step.position}`;
  }

  start({ phase, cluster, version, previous, updateTimeoutS }: Call): Promise<Outcome> {
    const node = this.#node;
    const call = { phase, cluster, node, version, previous, timeoutS: updateTimeoutS };
    const args = { id: this.#id, call: JSON.stringify(call) };
    return sendCommand(this.#options, node, { verb: "patch.release", args });
  }

  /** Null if the node gives no valid answer. */
  async read(): Promise<ScriptReport | null> {
    const report = await readReport(this.#options, this.#node, this.#id);
    if (report && report.output !== this.#storedOutput) {
      await this.#options.db.jobs.putOutput(this.#step, report.output);
      this.#storedOutput = report.output;
    }
    return report;
  }
}
