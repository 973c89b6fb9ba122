/** Adds the application's own error to the output of a step that has failed. A step's message has readers who may not see logs. */
import type { Db, JobStepRow } from "@bulkhead/db";
import type { Base } from "../../base/feature.ts";
import type { NodesFeature } from "../nodes/feature.ts";
import { readServerLogs } from "../services/server-log.ts";
import { nodeOf } from "./stored-run.ts";

export interface ApplicationLogOptions extends Pick<Base, "fleetCache">, Pick<NodesFeature, "readLogs"> {
  db: Pick<Db, "jobs">;
}

/** Enough for a short stack trace, and less than the command line prints. */
const linesShared = 12;

/** Call it before the undo restarts the application. */
export async function storeApplicationLog(
  options: ApplicationLogOptions,
  step: JobStepRow,
  node = nodeOf(step),
): Promise<void> {
  const { fleetCache, readLogs, db } = options;
  const policy = fleetCache.policyOf(node);
  const units = (policy?.service === "wlbs" && policy.wlbs.application?.units) || [];
  if (units.length === 0) return;
  const lines = await readServerLogs(readLogs, {
    node,
    units,
    linesMax: Math.ceil(linesShared / units.length),
  });
  if (!lines?.length) return;
  const output = (await db.jobs.output(step)).trimEnd();
  const heading = `The log of ${units.join(", ")}${node === nodeOf(step) ? "" : ` on ${node}`}:`;
  await db.jobs.putOutput(step, `${[output || [], heading, lines].flat().join("\n")}\n`);
}
