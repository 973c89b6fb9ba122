/** Every check of a pair, in the order in which its results are shown. Add a check to the list of its topic. */
import type { GroupView } from "../live/view.ts";
import type { Loss } from "../readiness/postgres-problems.ts";
import type { Gap, PairCheck, PairSetup } from "./check.ts";
import { clusterChecks } from "./cluster.ts";
import { fencingChecks } from "./fencing.ts";
import { groupChecks } from "./groups.ts";
import { inventoryChecks } from "./inventory.ts";
import { networkChecks } from "./network.ts";
import { prerequisiteChecks } from "./prerequisites.ts";
import { standbyChecks } from "./standby.ts";
import { storageChecks } from "./storage.ts";
import type { Takeover, TakeoverObstacle } from "./takeover.ts";
import { witnessChecks } from "./witness.ts";

export const pairChecks: readonly PairCheck[] = [
  ...inventoryChecks,
  ...clusterChecks,
  ...fencingChecks,
  ...witnessChecks,
  ...groupChecks,
  ...standbyChecks,
  ...prerequisiteChecks,
  ...networkChecks,
  ...storageChecks,
];

export function setupGaps(pair: PairSetup, checks = pairChecks): Gap[] {
  return checks.flatMap(({ find }) => find?.(pair) ?? []);
}

export function takeoverLosses(pair: PairSetup): Loss[] {
  return pairChecks.flatMap(({ loses }) => loses?.(pair) ?? []);
}

export function firstObstacle(takeover: Takeover): TakeoverObstacle | null {
  return pairChecks.flatMap(({ blocks }) => blocks?.(takeover) ?? [])[0] ?? null;
}

export function takeoverObstacle(pair: string, group: GroupView, node: string): TakeoverObstacle | null {
  return firstObstacle({ kind: "failover", pair, group, node });
}
