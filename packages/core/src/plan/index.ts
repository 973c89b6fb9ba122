/** Intent, inventory, the placement guard and the planner. */

export { changesBetween, hasSameService } from "./changes/changes.ts";
export { maskedChanges } from "./changes/masked-changes.ts";
export { isCovered } from "./changes/port-coverage.ts";
export {
  type ChangeScope,
  isCausedByDeployment,
  type PolicyChange,
  type SideEffect,
} from "./changes/side-effects.ts";
export { canReadPolicy } from "./checks/agent-checks.ts";
export { checkPlacement, isBlocking } from "./checks/guard.ts";
export { clustersOf, clustersOfNode, isInClusters, pairsOf } from "./clusters.ts";
export { withoutEmptyGroups } from "./empty-groups.ts";
export { fleetFields } from "./fleet-fields.ts";
export { planText } from "./plan-json.ts";
export { planFleet } from "./planner.ts";
export * from "./recommended-timers.ts";
export { asAlreadyDeployed, isWallRule } from "./refusals.ts";
export { needsReleaseOf } from "./release-conflicts.ts";
export { repositoriesIn } from "./repositories.ts";
export { type DeclaredService, linksIn, observerFilesOf, observersOf, servicesIn } from "./services.ts";
export { mergeIntents, revertedChanges, type Versions } from "./three-way-merge.ts";
export * from "./types.ts";
export * from "./update-order.ts";
