/** Builds the complete data plane from the active policy and this host's state. */

import { inSubnet, isIpv4 } from "../../fleet/index.ts";
import { hasUnicastHeartbeats } from "../fields.ts";
import { forwardsLocal, hasExceptions, isSticky, keepsSessions, planeRuleBase } from "../policy.ts";
import { interfaceName, timing, type WlbsState } from "../state/state.ts";
import { bitmapOf, bucketsIn, union } from "../table/bitmaps.ts";
import type { OwnerTable } from "../table/distribution.ts";
import { ALL_FOREIGN, type Marks } from "../table/marks.ts";
import {
  type ClusterHost,
  type DataPlane,
  MARK,
  type PlaneRule,
  type PlaneTable,
  type PortRule,
  type WlbsPolicy,
} from "../types.ts";
import { sessionClients } from "./sessions.ts";
import { keepsSticky } from "./sticky.ts";

/** Direct mode: whether this host receives all frames and forwards them. */
export function isFront(s: WlbsState): boolean {
  return s.policies.active?.policy.mode === "direct" && s.kernel.isDefaultHost;
}

/** Only with a majority of the hosts, or the parts of a split cluster would keep taking the clients from each other. */
function repeatsAnnouncement(s: WlbsState, { hosts }: WlbsPolicy): boolean {
  return isFront(s) && 2 * (s.standing.view?.members.length ?? 0) > hosts.length;
}

function answersEcho(s: WlbsState): boolean {
  if (s.standing.stage !== "member") return false;
  return s.policies.active?.policy.filterIcmp ? s.kernel.isDefaultHost : true;
}

/** Direct mode: the MACs of all known hosts by host ID, including lost ones, so that a failure does not change the list. */
function peersOf(s: WlbsState): DataPlane["peers"] {
  if (s.policies.active?.policy.mode !== "direct") return [];
  const heard = [...s.others.peers.values()].sort((a, b) => a.heardAt - b.heardAt);
  const macs = new Map(heard.map(({ beat }) => [beat.hostId, beat.mac]));
  if (s.identity.me) macs.set(s.identity.me.hostId, s.seen.link?.mac ?? null);
  return [...macs]
    .flatMap(([hostId, mac]) => (mac ? [{ hostId, mac }] : []))
    .sort((a, b) => a.hostId - b.hostId);
}

function stickyOf(s: WlbsState, rule: PortRule, slot: number): PlaneRule["sticky"] {
  if (!keepsSticky(s, rule)) return null;
  return { timeoutMin: rule.affinityTimeoutMin, elsewhere: s.notices.elsewhere.bySlot[slot] ?? [] };
}

function sessionsOf(s: WlbsState, rule: PortRule, slot: number): Pick<PlaneRule, "sessions"> {
  // A front host that remembers no clients itself must still forward those that other hosts remember.
  const forwardsOnly = isFront(s) && isSticky(rule) && !keepsSticky(s, rule);
  if (!keepsSessions(rule) && !forwardsOnly) return {};
  const here = sessionClients(s, rule);
  const elsewhere = s.notices.elsewhere.bySlot[slot] ?? [];
  return here.length + elsewhere.length === 0 ? {} : { sessions: { here, elsewhere } };
}

/** Direct mode, front host: the hosts that are draining buckets of these slots, sorted by host ID. */
function drainersOf(s: WlbsState, slots: readonly number[]): PlaneTable["drainers"] {
  const mask = slots.reduce((bits, slot) => bits | (1 << slot), 0);
  return [...s.notices.drains]
    .flatMap(([key, { whole }]) => {
      const hostId = s.others.peers.get(key)?.beat.hostId;
      if (hostId === undefined || !whole || whole.slotsDigest !== s.policies.active?.slots) return [];
      const pages = whole.pages.filter((page) => (page.slots & mask) !== 0);
      const buckets = bucketsIn(union(pages.map(({ bitmap }) => bitmap)));
      return buckets.length === 0 ? [] : [{ hostId, buckets }];
    })
    .sort((a, b) => a.hostId - b.hostId);
}

interface TableGroup {
  marks: Marks;
  owners: OwnerTable | null;
  slots: number[];
}

/** Null if the rule is blocked. A front host on which only a command disabled it still forwards the other hosts' clients. */
function marksOf(s: WlbsState, slot: number): Marks | null {
  const isForwarded = isFront(s) && s.policies.active?.policy.rules[slot]?.mode !== "disabled";
  return s.kernel.slots[slot] ?? (isForwarded ? ALL_FOREIGN : null);
}

/** Slots share a table if they have the same marks and, on the front host, the same owners. */
function groupSlots(s: WlbsState): TableGroup[] {
  const groups: TableGroup[] = [];
  for (const slot of s.kernel.slots.keys()) {
    const marks = marksOf(s, slot);
    if (!marks) continue;
    const owners = isFront(s) ? (s.kernel.owners?.slots[slot] ?? null) : null;
    const group = groups.find((other) => other.marks === marks && other.owners === owners);
    if (group) group.slots.push(slot);
    else groups.push({ marks, owners, slots: [slot] });
  }
  return groups;
}

function unruledOf(s: WlbsState): DataPlane["unruled"] {
  if (s.kernel.isDefaultHost) return "owned";
  return s.standing.stage === "stopped" || s.standing.stage === "leaving" ? "foreign" : "draining";
}

function sparedOf(
  { holdings }: WlbsState,
  { marks, slots }: TableGroup,
  rules: PortRule[],
): Pick<PlaneTable, "spared"> {
  if (!holdings.spared) return {};
  const bitmaps = slots.flatMap((slot) => holdings.spared?.bySlot[slot] ?? []);
  // A client that stays here is accepted in another host's bucket, where it can have connections too.
  if (rules.some((rule, slot) => slots.includes(slot) && hasExceptions(rule)))
    bitmaps.push(bitmapOf(marks.marks, MARK.draining));
  const spared = bucketsIn(union(bitmaps));
  return spared.length > 0 ? { spared } : {};
}

function outsideVipsOf({ vips }: WlbsPolicy, me: ClusterHost): Pick<DataPlane, "outsideVips"> {
  const subnet = { address: me.dedicatedIp, prefixLength: me.prefixLength };
  const outsideVips = vips.filter(({ address }) => isIpv4(address) && !inSubnet(address, subnet));
  return outsideVips.length > 0 ? { outsideVips } : {};
}

/** A fingerprint of everything in the plane except marks, owners and default host. A change triggers an install. */
export function extrasOf(s: WlbsState): string {
  const keeping = (s.policies.active?.policy.rules ?? [])
    .map((rule) => (keepsSticky(s, rule) ? 1 : 0))
    .join("");
  // Keep a lost host's entries until it is forgotten, to avoid an extra install during a takeover.
  const drains = isFront(s) ? [...s.notices.drains].map(([key, { whole }]) => [key, whole?.version]) : [];
  const peers = isFront(s) || s.policies.active?.policy.rules.some(forwardsLocal) ? peersOf(s) : [];
  const place = [interfaceName(s), s.seen.link?.index, s.seen.link?.filteredPorts];
  const answers = [answersEcho(s), s.intent.isQuiet, s.intent.announcement];
  const versions = [s.notices.elsewhere.version, s.holdings.version];
  return JSON.stringify([place, answers, peers, keeping, versions, drains]);
}

export function planeOf(
  s: WlbsState,
  options: { active: WlbsPolicy; me: ClusterHost; now: number },
): DataPlane {
  const { active, me, now } = options;
  const { spared } = s.holdings;
  const groups = groupSlots(s);
  const tableOf = (slot: number): number | null => {
    const index = groups.findIndex(({ slots }) => slots.includes(slot));
    return index < 0 ? null : index;
  };
  return {
    generation: s.kernel.asked,
    cluster: active.cluster,
    hostId: me.hostId,
    mode: active.mode,
    vips: active.vips,
    clusterMac: active.clusterMac,
    interface: interfaceName(s),
    ...(s.seen.link?.index !== undefined && { interfaceIndex: s.seen.link.index }),
    ...(s.seen.link?.filteredPorts && { filteredPorts: s.seen.link.filteredPorts }),
    dedicatedIp: me.dedicatedIp,
    hashSeed: active.hashSeed,
    rules: active.rules.map((rule, slot) => ({
      ...planeRuleBase(rule),
      table: tableOf(slot),
      sticky: stickyOf(s, rule, slot),
      ...sessionsOf(s, rule, slot),
    })),
    tables: groups.map((group) => ({
      marks: group.marks.marks,
      owners: group.owners?.owners ?? null,
      drainers: isFront(s) ? drainersOf(s, group.slots) : [],
      ...sparedOf(s, group, active.rules),
    })),
    unruled: unruledOf(s),
    ...(spared && { resets: { sparedKeys: spared.keys, unruled: !spared.unruled } }),
    answersEcho: answersEcho(s),
    isFront: isFront(s),
    peers: peersOf(s),
    ...(active.rules.some(forwardsLocal) && {
      peerAddresses: active.hosts
        .filter(({ hostId }) => hostId !== me.hostId)
        .map((host) => host.dedicatedIp),
    }),
    heartbeatGroup: active.heartbeatGroup,
    heartbeatPort: active.heartbeatPort,
    ...(hasUnicastHeartbeats(active) && { hasUnicastHeartbeats: true }),
    ...outsideVipsOf(active, me),
    ...(s.intent.isQuiet && { isQuiet: true }),
    ...(s.intent.announcement > 0 && { announcement: s.intent.announcement }),
    ...(repeatsAnnouncement(s, active) && { repeatsAnnouncement: true }),
    leaseMs: Math.max(0, s.kernel.leaseUntil - now),
    longestLeaseMs: timing(s).leaseMs,
  };
}
