/** Reads what one step has cost the clients of its machine's services, and of the services that use those. */
import { usersOf } from "@bulkhead/core/fleet";
import { interruptionOf, type RecordedInterruption } from "@bulkhead/core/history";
import { linksOf } from "@bulkhead/core/services";
import type { JobStepRow } from "@bulkhead/db";
import type { PeriodLog } from "../service-history/period-log.ts";
import { type LiveStateOptions, patchFleet } from "./live-state.ts";
import { dataOf } from "./stored-run.ts";

export interface InterruptionOptions extends LiveStateOptions {
  periods: Pick<PeriodLog, "recorded">;
}

export async function interruptionsOf(
  options: InterruptionOptions,
  step: JobStepRow,
  within: readonly string[] | null,
): Promise<RecordedInterruption[]> {
  const { progress, takenAt = step.startedAt } = dataOf(step);
  if (!progress || takenAt === null) return [];
  const users = usersOf(linksOf(patchFleet(options, within).services), progress.served);
  const range = { from: takenAt, to: options.clock.nowMs() };
  const records = await options.periods.recorded([...progress.served, ...users], range);
  return [...records].map(([service, { periods }]) => interruptionOf(service, periods, range));
}
