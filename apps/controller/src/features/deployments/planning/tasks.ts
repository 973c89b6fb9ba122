/** The pure functions that run in the planning thread, because a large fleet file keeps each of them busy for seconds. */
import { revertedChanges } from "@bulkhead/core/plan";
import {
  formatFleet,
  locateRefusals,
  mergeFleetFiles,
  parseFleet,
  replaceClusters,
  withEarlierDefaults,
} from "@bulkhead/spec";
import { makePlan } from "./make-plan.ts";

/** Arguments and results are copied between threads, so they must be plain data. */
export const tasks = {
  parseFleet,
  formatFleet,
  withOnly: replaceClusters,
  undoneBy: revertedChanges,
  mergedText: mergeFleetFiles,
  withEarlierDefaults,
  makePlan,
  locateRefusals,
};

export type Tasks = typeof tasks;
