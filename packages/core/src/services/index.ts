/**
 * Services: what clients connect to. `judgeRule`, `judgeWorker` and `judgeGroup` turn the nodes' reports into a verdict, `withOutside` and `withUses`
 * add what the nodes cannot see, and `track` renders verdicts as changes with times. Nothing else decides whether a service works.
 */

export { groupIdentity, judgeGroup, type PairEvidence } from "./group.ts";
export { type HostEvidence, judgeChange, judgeHost } from "./host.ts";
export { hostCauses } from "./host-details.ts";
export { lastHost, refuseMovingClients } from "./last-host.ts";
export { failedMoves, isUndone, movesGroups, type Placement, placementsOf, undoText } from "./moves.ts";
export { renderNode } from "./nodes.ts";
export {
  coverageText,
  failsFromOutside,
  isSuspectFromOutside,
  nodesToCheck,
  type OutsideEvidence,
  type OutsideFailure,
  outsideVerdictMaxMs,
  withOutside,
} from "./outside.ts";
export { withPeersRecord } from "./peers-record.ts";
export { firstPassMaxMs, hasFailedToStart, isStarting, probedGroups } from "./probed-starts.ts";
export { judgeRule, ruleIdentity } from "./rule.ts";
export * from "./service.ts";
export { setupStepOf, waitForUsed } from "./setup.ts";
export { strandedGroups } from "./stranded-groups.ts";
export { strandedRules, strandedWorkers } from "./stranded-rules.ts";
export { suspectOf } from "./suspect.ts";
export { type TrackedService, track, withoutEvidence } from "./track.ts";
export { judgeUnit, refuseRestart, type UnitVerdict, unitFix, unitOf } from "./units.ts";
export { unknownNode } from "./unreported.ts";
export { linksOf, withUses } from "./uses.ts";
export { handoverMaxMs, judgeWorker, workerIdentity } from "./worker.ts";
export { hostsToRetry, refuseWorkerMove, refuseWorkerRestart, workerHostOf } from "./worker-commands.ts";
export { isRunningOn, isUnfit, workerHostVerdict, workerViewOf } from "./worker-host.ts";
