/** MSCS: resources, dependencies, groups, quorum, and the CIB model. */

export * from "../fleet/postgresql/config-syntax.ts";
export type { Tunable } from "../fleet/schema-parts.ts";
export * from "./adoption/adopt.ts";
export * from "./adoption/drift.ts";
export type * from "./adoption/existing.ts";
export { newGroupMeta, newGroupName } from "./adoption/grouping.ts";
export * from "./adoption/kept-constraints.ts";
export * from "./adoption/kept-meta.ts";
export * from "./adoption/names.ts";
export type * from "./adoption/report.ts";
export * from "./backups/archive.ts";
export { scheduleOf } from "./backups/fields.ts";
export * from "./backups/managed.ts";
export type * from "./backups/messages.ts";
export * from "./backups/record.ts";
export type * from "./backups/report.ts";
export * from "./backups/restorable.ts";
export type { RestoreRequest } from "./backups/restore-choice.ts";
export * from "./backups/restore-consequences.ts";
export * from "./backups/room.ts";
export * from "./backups/setup-check.ts";
export * from "./backups/stanzas.ts";
export * from "./backups/state.ts";
export * from "./backups/timelines.ts";
export * from "./backups/versions.ts";
export * from "./backups/wal.ts";
export * from "./backups/wal-segment.ts";
export * from "./checks/catalog.ts";
export { gapText, type NodeReadiness, type PairFinding, renderFinding } from "./checks/check.ts";
export * from "./checks/takeover.ts";
export { withoutWitness } from "./checks/witness.ts";
export type * from "./commands/command.ts";
export * from "./commands/deadline.ts";
export * from "./commands/forced-quorum.ts";
export * from "./commands/group-links.ts";
export * from "./commands/guard.ts";
export * from "./commands/held-demotion.ts";
export { moveWarnings } from "./commands/move-warnings.ts";
export * from "./commands/objects.ts";
export * from "./commands/progress.ts";
export * from "./commands/replica-commands.ts";
export * from "./commands/table.ts";
export * from "./databases/certificate.ts";
export * from "./databases/checksums.ts";
export * from "./databases/clients.ts";
export * from "./databases/cutover.ts";
export * from "./databases/database.ts";
export * from "./databases/declared.ts";
export {
  databaseNameHint,
  databaseNamePattern,
  type Source,
  secretOnly,
  sourceName,
} from "./databases/fields.ts";
export * from "./databases/job-refusals.ts";
export * from "./databases/job-steps.ts";
export * from "./databases/lock-queues.ts";
export type * from "./databases/messages.ts";
export * from "./databases/move-in/compare.ts";
export type * from "./databases/move-in/facts.ts";
export { collationsOf } from "./databases/move-in/sort-order.ts";
export {
  mergedComparison,
  type NodeComparison,
  refuseDifferences,
  refuseUnchecked,
} from "./databases/move-in/verdict.ts";
export { alternateOf, alternateSuffix } from "./databases/passwords.ts";
export * from "./databases/readings.ts";
export * from "./databases/restart.ts";
export { restartNeed } from "./databases/setting-names.ts";
export * from "./fencing/attempts.ts";
export * from "./fencing/devices.ts";
export * from "./fencing/fields.ts";
export * from "./fencing/group-obstacles.ts";
export * from "./fencing/needs.ts";
export type { FenceReport, FenceWiring } from "./fencing/reports.ts";
export * from "./fencing/shared-power.ts";
export * from "./fencing/term-obstacles.ts";
export * from "./fencing/watchdog.ts";
export * from "./fields.ts";
export * from "./history/failover-limit.ts";
export { type FailoverCause, type FailoverRecord, fromReported } from "./history/failovers.ts";
export * from "./history/history.ts";
export * from "./history/merge.ts";
export * from "./history/owners.ts";
export * from "./history/requester.ts";
export * from "./live/cluster-view.ts";
export * from "./live/epochs.ts";
export { simulatedFailureReason } from "./live/failure-messages.ts";
export { withHeldAddresses } from "./live/holds.ts";
export * from "./live/instances.ts";
export * from "./live/local-interfaces.ts";
export * from "./live/merge-views.ts";
export * from "./live/networks.ts";
export * from "./live/observations.ts";
export * from "./live/protection.ts";
export * from "./live/replica-fix.ts";
export * from "./live/trials.ts";
export type * from "./live/view.ts";
export * from "./node-role.ts";
export * from "./pacemaker/alerts.ts";
export * from "./pacemaker/begin-trials.ts";
export * from "./pacemaker/cib-model.ts";
export {
  compileCib,
  latestRevision,
  ownedIds,
  possibleOwnersOf,
  revisionProperty,
} from "./pacemaker/compile-cib.ts";
export { fenceTimeoutS } from "./pacemaker/compile-fencing.ts";
export { gateAgent } from "./pacemaker/compile-gates.ts";
export * from "./pacemaker/crm-mon-data.ts";
export * from "./pacemaker/decompile-cib.ts";
export { isTrue } from "./pacemaker/decompile-clone.ts";
export { parseScore } from "./pacemaker/decompile-kept.ts";
export { timingOf, withinDay } from "./pacemaker/decompile-resource.ts";
export * from "./pacemaker/duration.ts";
export * from "./pacemaker/fence-agents.ts";
export * from "./pacemaker/fence-targets.ts";
export { agentName, unguardedAgent, unguardedName } from "./pacemaker/guarded-agents.ts";
export { type CibConstraint, primitiveLookup, resourcesIn } from "./pacemaker/implications.ts";
export * from "./pacemaker/links.ts";
export * from "./pacemaker/revision.ts";
export { noTrials, readTrials, type Trials } from "./pacemaker/trial.ts";
export type * from "./readiness/facts.ts";
export { reindexText } from "./readiness/postgres-differences.ts";
export { type Loss, postgresProblems } from "./readiness/postgres-problems.ts";
export { type PostgresResource, postgresResources } from "./readiness/postgres-servers.ts";
export { isRaisedOnReplica, postgresSettings, reportedSetting } from "./readiness/postgres-settings.ts";
export * from "./resource-fields.ts";
export * from "./resources/address-agents.ts";
export * from "./resources/addresses.ts";
export * from "./resources/dependencies.ts";
export type { RequiredDependency } from "./resources/descriptor.ts";
export { isDrbdDevice } from "./resources/drbd.ts";
export * from "./resources/replica-address.ts";
export * from "./resources/runs.ts";
export { sharesBeforeAddresses } from "./resources/share-order.ts";
export * from "./resources/types.ts";
export * from "./retry/prerequisites.ts";
export * from "./retry/retry.ts";
export * from "./servers/processes.ts";
export * from "./servers/recovery.ts";
export * from "./servers/redis.ts";
export * from "./time-limits.ts";
export { timingPresets, tokenMsMin } from "./timing-fields.ts";
export type * from "./types.ts";
export * from "./validation/clock.ts";
export type { Inspected } from "./validation/facts.ts";
export type * from "./validation/node-facts.ts";
export * from "./validation/report.ts";
export * from "./validation/validate.ts";
export * from "./what-if/explain.ts";
export type * from "./what-if/prediction.ts";
export * from "./what-if/state.ts";
export * from "./what-if/votes.ts";
