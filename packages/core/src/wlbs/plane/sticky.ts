/**
 * Extended affinity: a client stays on its host even after its bucket has moved. Every host announces its exceptions, which are the
 * clients that it keeps in buckets that it does not own. The bucket's owner ignores those clients.
 */

import { getOwn } from "../../fleet/records.ts";
import { bucketOf } from "../hash/bucket.ts";
import { hasExceptions, isSticky, keepsSessions } from "../policy.ts";
import { EXCEPTIONS_MAX, type StickyClients } from "../state/clients.ts";
import type { StoredPolicy } from "../state/identity.ts";
import { type Draft, hasShare, log, memberKey, policyFor, timing, type WlbsState } from "../state/state.ts";
import type { PortRule } from "../types.ts";

/** Other hosts' announcements are applied to the kernel at most this often, and always before taking buckets. */
const GATHER_PERIOD_MS = 1000;
/** Shorter for sessions, because no host answers a client between the end of its session and its bucket's owner learning of it. */
const SESSION_GATHER_PERIOD_MS = 100;

/**
 * Whether this host keeps its sticky clients for the rule. It does not if it is draining or unhealthy, unless it still has a share,
 * as when the probe fails on all hosts.
 */
export function keepsSticky(s: WlbsState, rule: PortRule): boolean {
  const isOpen = s.intent.run === "started" && getOwn(s.intent.ruleStates, rule.name) === undefined;
  const isHealthy = (isOpen || outlivesDrain(s, rule)) && s.seen.health.get(rule.name)?.health !== "failing";
  return isSticky(rule) && (isHealthy || hasShare(s, rule));
}

/**
 * UDP has no connections for a drain to wait for, so its clients stay until they have been idle for the affinity timeout. With TCP,
 * only the connections stay, since clients that keep opening new ones would prevent the drain from finishing.
 */
function outlivesDrain(s: WlbsState, rule: PortRule): boolean {
  const { intent } = s;
  if (rule.protocol !== "udp") return false;
  const state = getOwn(intent.ruleStates, rule.name);
  return intent.run === "draining" ? state !== "disabled" : intent.run === "started" && state === "draining";
}

/** The number of UDP clients that a draining host or rule still keeps. `slot` refers to the policy from `stickyPolicy`. */
export function lingering(s: WlbsState, rule: PortRule, slot: number): number {
  if (!isSticky(rule) || !outlivesDrain(s, rule) || !keepsSticky(s, rule)) return 0;
  return s.standing.view ? exceptionsOf(s, slot).length : (s.clients.sticky.get(rule.name)?.size ?? 0);
}

/** The total for all rules. Null if the kernel has not reported its clients since the buckets were handed over. */
export function allLingering(s: WlbsState): number | null {
  const rules = stickyPolicy(s)?.policy.rules ?? [];
  if (!rules.some((rule) => isSticky(rule) && outlivesDrain(s, rule) && keepsSticky(s, rule))) return 0;
  if (s.clients.stickyAt < s.kernel.drainingSince) return null;
  return rules.reduce((sum, rule, slot) => sum + lingering(s, rule, slot), 0);
}

/** Maps clients to their buckets. Those in `before` come first and are not hashed again. */
function hashClients(
  rule: PortRule,
  clients: readonly string[],
  options: { seed: number; before: StickyClients | undefined },
): StickyClients {
  const { seed, before } = options;
  const listed = new Set(clients);
  const sorted = new Map<string, number>();
  for (const [client, bucket] of before ?? []) if (listed.has(client)) sorted.set(client, bucket);
  for (const client of clients) {
    if (!sorted.has(client)) sorted.set(client, bucketOf(rule.affinity, { address: client, port: 0 }, seed));
  }
  return sorted;
}

/** The policy that exceptions refer to. It is our epoch's policy, which may not be active on this host yet. */
export function stickyPolicy(s: WlbsState): StoredPolicy | null {
  return s.standing.view ? policyFor(s, s.standing.view.policyDigest) : s.policies.active;
}

function hashAllClients(s: WlbsState, rules: Iterable<{ name: string; clients: string[] }>): void {
  const held = stickyPolicy(s);
  if (!held) return;
  const isSame = s.clients.stickySlots === held.slots;
  const sticky = new Map<string, StickyClients>();
  for (const { name, clients } of rules) {
    const rule = held.policy.rules.find((row) => row.name === name);
    if (!rule || !isSticky(rule)) continue;
    const before = isSame ? s.clients.sticky.get(name) : undefined;
    sticky.set(name, hashClients(rule, clients, { seed: held.policy.hashSeed, before }));
  }
  s.clients.sticky = sticky;
  s.clients.stickySlots = held.slots;
}

/** Stores the kernel's sticky clients. Other hosts may be waiting for our exceptions. */
export function rememberClients(draft: Draft, rules: readonly { name: string; clients: string[] }[]): void {
  hashAllClients(draft.s, rules);
  draft.s.clients.stickyAt = draft.now;
  draft.s.clients.stickyWaitUntil = null;
}

/**
 * The kernel drops the clients of a rule that stops keeping them, and then reports nothing. If this host announced them after its
 * recovery, the hosts that have served them since would yield them.
 */
export function forgetUnkeptClients(s: WlbsState): void {
  for (const rule of s.policies.active?.policy.rules ?? [])
    if (s.clients.sticky.has(rule.name) && !keepsSticky(s, rule))
      s.clients.sticky = new Map([...s.clients.sticky].filter(([name]) => name !== rule.name));
}

/** Recomputes the clients' buckets after the rules or the hash seed have changed. */
function rehashClients(s: WlbsState): void {
  if (stickyPolicy(s)?.slots === s.clients.stickySlots) return;
  const rows = [...s.clients.sticky].map(([name, clients]) => ({ name, clients: [...clients.keys()] }));
  hashAllClients(s, rows);
}

/**
 * Delays reporting `released` until the sticky clients in the released buckets can be announced, provided that the kernel responds in
 * time. A joining host may still have clients from an earlier membership.
 */
export function awaitClients(draft: Draft, isNewcomer: boolean): void {
  const { s, now } = draft;
  rehashClients(s);
  const keeps = (s.policies.active?.policy.rules ?? []).some((rule) => keepsSticky(s, rule));
  if (!keeps || (!isNewcomer && !s.kernel.dirty)) return;
  s.clients.stickyWaitUntil = now + timing(s).detectMs;
  draft.effects.push({ kind: "readSticky" });
}

/** Maps other hosts' announced clients to buckets, once per version, if they refer to the same slots as ours. */
function hashAnnouncedClients(s: WlbsState): void {
  const { notices } = s;
  const held = stickyPolicy(s);
  if (!held) return;
  for (const [key, { whole }] of notices.exceptions) {
    const known = notices.exceptionClients.get(key);
    const isSorted = known?.version === whole?.version && known?.slotsDigest === held.slots;
    if (!whole || isSorted) continue;
    const bySlot = new Map<number, StickyClients>();
    for (const [slot, rule] of held.policy.rules.entries()) {
      const pages = whole.slotsDigest === held.slots ? whole.pages.filter((page) => page.slot === slot) : [];
      if (pages.length === 0 || !hasExceptions(rule)) continue;
      const before = known?.slotsDigest === held.slots ? known.bySlot.get(slot) : undefined;
      const clients = pages.flatMap((page) => page.clients);
      bySlot.set(slot, hashClients(rule, clients, { seed: held.policy.hashSeed, before }));
    }
    const entry = { version: whole.version, slotsDigest: held.slots, bySlot };
    notices.exceptionClients = new Map(notices.exceptionClients).set(key, entry);
  }
}

/** The clients in this slot that are announced by members with a host ID below `below`. */
function* announcedClients(s: WlbsState, slot: number, below: number): Iterable<[string, number]> {
  for (const member of s.standing.view?.members ?? []) {
    if (member.hostId >= below || member.incarnation === s.identity.incarnation) continue;
    const announced = s.notices.exceptionClients.get(memberKey(member));
    if (announced?.slotsDigest === stickyPolicy(s)?.slots) yield* announced?.bySlot.get(slot) ?? [];
  }
}

/**
 * Our sticky or session clients that a host with a lower ID also announces, and therefore keeps. This can happen after a partition
 * heals. A yielded client is not reclaimed when the other host forgets it, because it then belongs to the bucket's owner.
 */
function yieldedClients(s: WlbsState, rule: PortRule, slot: number): Set<string> {
  const mine = s.clients.sticky.get(rule.name);
  const { me } = s.identity;
  const found = new Set<string>();
  const sessions = s.clients.sessions.get(rule.name);
  if ((!mine && !sessions) || !me) return found;
  const owners = s.tables.distribution.slots[slot]?.owners;
  for (const client of s.notices.elsewhere.bySlot[slot] ?? []) {
    const bucket = mine?.get(client);
    if (bucket !== undefined && owners?.[bucket] !== me.hostId) found.add(client);
  }
  for (const [client] of announcedClients(s, slot, me.hostId))
    if (mine?.has(client) || sessions?.has(client)) found.add(client);
  return found;
}

/** Our exceptions for a rule under our epoch's distribution. */
export function exceptionsOf(s: WlbsState, slot: number): string[] {
  const rule = stickyPolicy(s)?.policy.rules[slot];
  const table = s.tables.distribution.slots[slot];
  if (!rule || !table || !s.standing.view || !keepsSticky(s, rule)) return [];
  const found: string[] = [];
  const theirs = yieldedClients(s, rule, slot);
  for (const [client, bucket] of s.clients.sticky.get(rule.name) ?? []) {
    if (table.owners[bucket] !== s.identity.me?.hostId && !theirs.has(client)) found.push(client);
  }
  return found;
}

/** Drops the oldest clients over the limit, and logs a warning the first time. */
export function limitExceptions(
  draft: Draft,
  at: { rule: string; slot: number },
  clients: string[],
): string[] {
  if (clients.length <= EXCEPTIONS_MAX) return clients;
  const before = draft.s.notices.announced.exceptions.bySlot[at.slot]?.length ?? 0;
  const text = `${at.rule} has more than ${EXCEPTIONS_MAX} sticky clients in other hosts' buckets; the oldest move to their buckets' owners`;
  if (before < EXCEPTIONS_MAX) log(draft, "warn", text);
  return clients.slice(-EXCEPTIONS_MAX);
}

/**
 * The clients that other members keep in our buckets, and those that we have yielded. In direct mode, the front host needs the
 * exceptions for all buckets, so that it does not forward such a client to the bucket's owner.
 */
function foreignClients(s: WlbsState, slot: number): string[] {
  const table = s.tables.distribution.slots[slot];
  const policy = stickyPolicy(s)?.policy;
  const rule = policy?.rules[slot];
  if (!table || !rule || !hasExceptions(rule)) return [];
  const isFront = policy?.mode === "direct" && s.standing.view?.defaultHost === s.identity.me?.hostId;
  const found = yieldedClients(s, rule, slot);
  for (const [client, bucket] of announcedClients(s, slot, Number.POSITIVE_INFINITY)) {
    if (isFront || table.owners[bucket] === s.identity.me?.hostId) found.add(client);
  }
  return [...found].sort();
}

/** When pending announcements that may end sessions must be applied to the kernel. Null if there are none. */
export function sessionUpdateAt(s: WlbsState): number | null {
  const { exceptions, exceptionClients, elsewhere } = s.notices;
  if (exceptions.size === 0 || !stickyPolicy(s)?.policy.rules.some(keepsSessions)) return null;
  const hasNews = [...exceptions].some(
    ([key, { whole }]) => whole?.version !== exceptionClients.get(key)?.version,
  );
  return hasNews ? elsewhere.at + SESSION_GATHER_PERIOD_MS : null;
}

/** Updates `s.notices.elsewhere`, dropping the clients of lost members. Set `atOnce` when buckets are about to be taken. */
export function updateForeignClients(draft: Draft, atOnce: boolean): void {
  const { s, now } = draft;
  const { notices } = s;
  const held = stickyPolicy(s);
  if (!held?.policy.rules.some(hasExceptions)) return;
  const isDue =
    s.standing.stage === "member" &&
    // Until the release, a host that has left the epoch may still answer its clients.
    s.standing.phase !== "received" &&
    held.digest === s.policies.active?.digest &&
    now >= (sessionUpdateAt(s) ?? notices.elsewhere.at + GATHER_PERIOD_MS);
  if (!atOnce && !isDue) return;
  hashAnnouncedClients(s);
  const bySlot = held.policy.rules.map((_, slot) => foreignClients(s, slot));
  const text = JSON.stringify(bySlot);
  const { version } = notices.elsewhere;
  notices.elsewhere = {
    bySlot,
    text,
    at: now,
    version: text === notices.elsewhere.text ? version : version + 1,
  };
}
