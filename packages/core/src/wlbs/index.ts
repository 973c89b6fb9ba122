/**
 * WLBS: port rules, affinity and hashing, bucket assignment, convergence and draining. Each folder imports only those listed before it:
 *
 * - `hash`, `table`: which bucket a packet maps to, and which host owns that bucket
 * - `probe`: what a rule's probes prove
 * - `state`: a host's state, the messages between hosts, and the state machine's events and effects
 * - `membership`: which peers are reachable, and which may be in the cluster
 * - `workers`: which workers this host may run, and when one has failed
 * - `plane`: the desired state of the kernel
 * - `convergence`: how all members move from one bucket distribution to the next
 * - `query`: read-only status and diagnostics
 * - `hooks`: which hook is due, given that status
 * - `machine`: the state machine that calls all of these. Feed events to `step`, run the effects in order, and call it again no
 *   later than `wakeAt`.
 */

export * from "./application-fields.ts";
export { checkPorts } from "./check-ports.ts";
export * from "./client-evidence.ts";
export * from "./commands.ts";
export * from "./data-plane-backend.ts";
export * from "./fields.ts";
export { bucketOf, type Client, connectionKey, KEY_COUNT, keyAffinity } from "./hash/bucket.ts";
export { type Hook, hookFields, hookText } from "./hook-fields.ts";
export * from "./hooks/invocation.ts";
export * from "./hooks/progress.ts";
export { type ServingState, servingStates } from "./hooks/serving-state.ts";
export * from "./keepalived.ts";
export * from "./link-quality.ts";
export { listenersOf } from "./listeners.ts";
export { stopCommandOf } from "./machine/commands.ts";
export { IdleTracker } from "./machine/idle-tracker.ts";
export { hangMessage, step } from "./machine/step.ts";
export { isMissedByPeers } from "./missed-by-peers.ts";
export * from "./mode-requirements.ts";
export * from "./on-demand.ts";
export { forwardsFrames, forwardsLocal, isProbed } from "./policy.ts";
export * from "./probe/rule-probes.ts";
export * from "./query/codes.ts";
export {
  type ConnectionClassifier,
  classifierOf,
  classifyConnections,
  ownsConnection,
} from "./query/connections.ts";
export { diagnosis } from "./query/diagnosis.ts";
export {
  type FilterContext,
  type FilterVerdict,
  filterVerdict,
  packetHint,
  parsePacket,
} from "./query/filter.ts";
export { type Ip2Mac, ip2mac, renderIp2Mac } from "./query/ip2mac.ts";
export { type FlowProtocol, ruleFor } from "./query/match.ts";
export { renderDisplay, renderParams } from "./query/params.ts";
export { noSuchPort, renderQueryPort } from "./query/queryport.ts";
export { type MachineStatus, statusOf } from "./query/status.ts";
export * from "./query/target.ts";
export { renderQuery } from "./query/text.ts";
export * from "./rule-fields.ts";
export * from "./rule-ports.ts";
export * from "./rule-traffic.ts";
export * from "./shorten-drains.ts";
export type {
  DesiredState,
  ReceivedMessage,
  Reception,
  RuleConnections,
  RuleTarget,
  UnheardHost,
  WlbsCode,
  WlbsEffect,
  WlbsEvent,
  WlbsRequest,
} from "./state/events.ts";
export { LISTED_MAX } from "./state/holdings.ts";
export { initialState } from "./state/initial-state.ts";
export type {
  Ack,
  ConnectionList,
  ConnectionPage,
  Drains,
  Electorate,
  EpochStep,
  EpochView,
  Exceptions,
  Heartbeat,
  Holdings,
  MemberId,
  Phase,
  Records,
  Stage,
  TableLayout,
  TablePart,
  WlbsMessage,
} from "./state/messages.ts";
export { CONNECTION_PAGES_MAX, PAGE_CLIENTS, PAGE_KEYS, PAGE_RECORDS } from "./state/messages.ts";
export { memberKey, type WlbsState } from "./state/state.ts";
export { timingOf } from "./state/timing.ts";
export type { WorkerReport } from "./state/workers.ts";
export * from "./switch-plan.ts";
export { assignBuckets, bucketsOf } from "./table/assign.ts";
export { quotas } from "./table/quotas.ts";
export { parseTable } from "./table/text.ts";
export { PART_BUCKETS } from "./table/wire.ts";
export { addFlows, noFlow, noTraffic } from "./traffic.ts";
export * from "./types.ts";
export * from "./worker-fields.ts";
export { type WorkerAssignment, workerAssignments } from "./workers/grants.ts";
export * from "./workers/runs.ts";
export * from "./workers/timers.ts";
