/**
 * Services: what clients connect to. `judgeRule` and `judgeGroup` decide a service's state from evidence, and `track` turns their
 * verdicts into changes with times. Nothing else decides whether a service works.
 */
export { withPeersTimes } from "./failover-times.ts";
export { groupIdentity, judgeGroup, missedReportsMs, type PairEvidence } from "./group.ts";
export { awaiting, type HostEvidence, judgeChange, judgeHost, noLease } from "./host.ts";
export { judgeRule, ruleIdentity } from "./rule.ts";
export * from "./service.ts";
export { type TrackedService, track } from "./track.ts";
