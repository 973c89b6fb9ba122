/** Every check of a pair, in the order in which its results are shown. Add a check to the list of its topic. */
import { render } from "../../fleet/index.ts";
import type { GroupView } from "../live/view.ts";
import type { Loss } from "../readiness/postgres-problems.ts";
import { type PairCheck, type PairFinding, type PairSetup } from "./check.ts";
import { clusterChecks } from "./cluster.ts";
import { fencingChecks } from "./fencing.ts";
import { groupChecks } from "./groups.ts";
import { inventoryChecks } from "./inventory.ts";
import { networkChecks } from "./network.ts";
import { prerequisiteChecks } from "./prerequisites.ts";
import { standbyChecks } from "./standby.ts";
import { storageChecks } from "./storage.ts";
import { type Takeover, type TakeoverFinding } from "./takeover.ts";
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

export function setupGaps(pair: PairSetup, checks = pairChecks): PairFinding[] {
  return checks.flatMap(({ find }) => find?.(pair) ?? []);
}

export function takeoverLosses(pair: PairSetup): Loss[] {
  const losses = pairChecks.flatMap(({ loses }) => loses?.(pair) ?? []);
  return losses.map(({ group, lostIn, text }) => ({ group, lostIn, message: render(text).message }));
}

export function findObstacle(takeover: Takeover): TakeoverFinding | null {
  return pairChecks.flatMap(({ blocks }) => blocks?.(takeover) ?? [])[0] ?? null;
}

export function takeoverObstacle(pair: string, group: GroupView, node: string): TakeoverFinding | null {
  return findObstacle({ kind: "failover", pair, group, node });
}
