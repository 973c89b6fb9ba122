/**
 * WLBS: port rules, affinity and hash, bucket assignment, convergence, drain. Its folders import one way, each only those before it:
 *
 * - `hash`, `table`: into which bucket a packet falls, and which host owns it
 * - `probe`: when a service counts as failed
 * - `state`: what one host knows, what hosts say to each other, what the agent tells the machine and is told by it
 * - `membership`: who is heard, and who may be in the cluster
 * - `plane`: what the kernel is to do
 * - `convergence`: how all members go from one distribution of the buckets to the next
 * - `query`: what people are told; changes nothing
 * - `machine`: one step, which calls all of these. Feed events to `step`, carry out the effects in order, and come back at `wakeAt`
 *   at the latest.
 */
export * from "./engine.ts";
export * from "./fields.ts";
export { bucketOf, type Client } from "./hash/bucket.ts";
export { Rest } from "./machine/rest.ts";
export { hangText, step } from "./machine/step.ts";
export { isMissedByPeers } from "./missed-by-peers.ts";
export * from "./mode-needs.ts";
export * from "./orders.ts";
export { judge, type ProbeOutcome, type ProbeState, unjudged } from "./probe/verdict.ts";
export { probeFields } from "./probe-fields.ts";
export * from "./query/codes.ts";
export { type Sorting, sortConnections, sortingOf } from "./query/connections.ts";
export {
  type FilterGround,
  type FilterVerdict,
  filterVerdict,
  packetForm,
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
export type {
  Heard,
  RuleConnections,
  RuleTarget,
  UnheardHost,
  Wanted,
  WlbsCode,
  WlbsEffect,
  WlbsEvent,
  WlbsRequest,
} from "./state/events.ts";
export { initialState } from "./state/initial-state.ts";
export type {
  Ack,
  Beat,
  Drains,
  Electorate,
  EpochView,
  Exceptions,
  MemberId,
  Order,
  Phase,
  Stage,
  TableLayout,
  TablePart,
  WlbsMessage,
} from "./state/messages.ts";
export { PAGE_CLIENTS } from "./state/messages.ts";
export { memberKey, type WlbsState } from "./state/state.ts";
export { timingOf } from "./state/timing.ts";
export { assignBuckets, bucketsOf } from "./table/assign.ts";
export { quotas } from "./table/quotas.ts";
export { parseTable } from "./table/text.ts";
export { PART_BUCKETS } from "./table/wire.ts";
export { addFlows, noFlow, noTraffic } from "./traffic.ts";
export * from "./types.ts";
