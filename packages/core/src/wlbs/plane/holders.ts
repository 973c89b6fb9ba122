/**
 * Tracks the machines that may have connections. A kernel keeps them while its agent restarts, so a host without heartbeats is lost only
 * if its kernel doesn't answer a roll call either.
 */
import { isNewer } from "../membership/epoch.ts";
import { type Holder, NO_EPOCH } from "../state/holdings.ts";
import type { Epoch, Holdings, MemberId } from "../state/messages.ts";
import type { Peer } from "../state/peers.ts";
import { type Draft, includes, timing, type WlbsState } from "../state/state.ts";
import { storePage } from "./announce.ts";

/** A heartbeat is late after this many periods. */
const LATE_PERIODS = 1.2;
/** For a host that is lost, or whose rules don't answer. */
const SLOW_CALL_PERIOD_MS = 1000;
/** A host that was never heard may be restarting its agent, with a kernel that cannot answer a roll call. */
const UNHEARD_MS = 10_000;

const never = Number.NEGATIVE_INFINITY;

function newHolder(now: number): Holder {
  const agent = { agent: null, isReady: false, hasLeft: false, entered: NO_EPOCH, announced: undefined };
  return { ...agent, since: now, answers: false, answeredAt: never, callsLeft: 0, calledAt: never };
}

function change({ holdings }: WlbsState, node: string, holder: Holder): void {
  holdings.holders = new Map(holdings.holders).set(node, holder);
}

const newerOf = (a: Epoch, b: Epoch | undefined): Epoch => (b && isNewer(b, a) ? b : a);
const isAgentOf = ({ agent }: Holder, member: MemberId): boolean =>
  agent !== null && includes([agent], member);

/** The agent that was heard last on each node. */
function latestPeers(s: WlbsState): Map<string, Peer> {
  const peers = [...s.others.peers.values()].sort((a, b) => a.heardAt - b.heardAt);
  return new Map(peers.map((peer) => [peer.beat.node, peer]));
}

function withHeartbeat(s: WlbsState, known: Holder, { beat, heardAt }: Peer): Holder {
  const { hostId, incarnation } = beat;
  const holder = isAgentOf(known, beat)
    ? known
    : { ...known, agent: { hostId, incarnation }, isReady: false, entered: NO_EPOCH, announced: undefined };
  const { view } = s.standing;
  const isCommitted = view !== null && view.order !== "release" && includes(view.members, beat);
  return {
    ...holder,
    // Its new rules may lack the answer, which is optional.
    ...(beat.ready && !holder.isReady && { isReady: true, answers: false, calledAt: never }),
    ...(heardAt > holder.answeredAt && { callsLeft: 0 }),
    hasLeft: beat.stage === "leaving",
    entered: newerOf(newerOf(holder.entered, beat.view?.epoch), isCommitted ? view.epoch : undefined),
  };
}

/** Covers the hosts that the policy lists, and any others that are heard. */
export function trackHolders({ s, now }: Draft): void {
  const peers = latestPeers(s);
  const nodes = new Set([
    ...(s.policies.newest?.policy.hosts ?? []).map(({ node }) => node),
    ...peers.keys(),
  ]);
  nodes.delete(s.identity.node);
  s.holdings.holders = new Map(
    [...nodes].map((node) => {
      const [holder, peer] = [s.holdings.holders.get(node) ?? newHolder(now), peers.get(node)];
      return [node, peer ? withHeartbeat(s, holder, peer) : holder];
    }),
  );
}

/** After a long stall, any host may have been in epochs that this one has missed. */
export function forgetHoldings({ holdings }: WlbsState): void {
  holdings.holders = new Map(
    [...holdings.holders].map(([node, holder]) => [node, { ...holder, announced: undefined }]),
  );
}

export function receiveHoldings(draft: Draft, message: Holdings): void {
  const found = [...draft.s.holdings.holders].find(([, holder]) => isAgentOf(holder, message));
  if (!found) return;
  const [node, holder] = found;
  const announced = storePage(holder.announced, message, message);
  if (announced === holder.announced) return;
  change(draft.s, node, { ...holder, announced });
  draft.needsReevaluation ||= announced.whole !== holder.announced?.whole;
}

function silenceOf(s: WlbsState, node: string, now: number): number {
  let heardAt = never;
  for (const peer of s.others.peers.values())
    if (peer.beat.node === node) heardAt = Math.max(heardAt, peer.heardAt);
  return now - heardAt;
}

/** Calls the hosts whose heartbeats are late, and those whose rules have not answered yet. */
export function callRoll(draft: Draft): void {
  const { s, now, effects } = draft;
  const { periodMs, goneMs } = timing(s);
  // A deaf host gets no answers. A heartbeat at its NIC shows that the machine is present, but not which connections it has.
  for (const { address } of s.seen.unheard) confirmPresent(draft, address, { announced: undefined });
  const onTime = new Set<string>();
  for (const { beat, heardAt } of s.others.peers.values())
    if (now - heardAt < LATE_PERIODS * periodMs) onTime.add(beat.node);
  for (const { node, dedicatedIp } of s.policies.newest?.policy.hosts ?? []) {
    const holder = s.holdings.holders.get(node);
    if (!holder || (onTime.has(node) && (holder.answers || !holder.isReady))) continue;
    const isUrgent = !onTime.has(node) && (holder.callsLeft > 0 || silenceOf(s, node, now) < goneMs);
    if (now - holder.calledAt < (isUrgent ? 0.9 * periodMs : SLOW_CALL_PERIOD_MS)) continue;
    change(s, node, { ...holder, calledAt: now, callsLeft: Math.max(0, holder.callsLeft - 1) });
    effects.push({ kind: "rollCall", address: dedicatedIp });
  }
}

export function recordPresent(draft: Draft, address: string): void {
  confirmPresent(draft, address, { answers: true });
}

function confirmPresent({ s, now }: Draft, address: string, learned: Partial<Holder>): void {
  const policy = s.policies.newest?.policy;
  const node = policy?.hosts.find(({ dedicatedIp }) => dedicatedIp === address)?.node ?? "";
  const holder = s.holdings.holders.get(node);
  if (policy && holder)
    change(s, node, { ...holder, ...learned, answeredAt: now, callsLeft: policy.heartbeat.tolerance + 1 });
}

/** The machines that may still have connections, by node name. */
export function presentHolders(s: WlbsState, now: number): Map<string, Holder> {
  const { detectMs, goneMs } = timing(s);
  const present = [...s.holdings.holders].flatMap(([node, holder]): [string, Holder][] => {
    const silenceMs = silenceOf(s, node, now);
    if (silenceMs < detectMs) return holder.hasLeft ? [] : [[node, holder]];
    if (holder.callsLeft > 0) return [[node, holder]];
    // Resetting nothing for this moment is faster than sparing its buckets, which the takeover would have to load.
    if (silenceMs < goneMs && !holder.hasLeft) return [[node, { ...holder, announced: undefined }]];
    const isLost =
      holder.answers || holder.hasLeft || (holder.agent === null && now - holder.since >= UNHEARD_MS);
    return isLost ? [] : [[node, holder]];
  });
  return new Map(present);
}
