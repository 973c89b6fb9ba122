/**
 * Sessions for rules with a port list. When a bucket moves, a client with an open connection also stays on its host for new
 * connections, such as FTP data connections, until it has none open. On a draining host, only the connections that were open at the
 * move count, or a busy client would prevent the drain from ever finishing.
 *
 * Clients are added only between releasing their bucket and reporting `released`, and are announced as exceptions (`sticky.ts`)
 * before that report. So the new owner never answers them.
 */

import { getOwn } from "../../fleet/records.ts";
import { keepsSessions } from "../policy.ts";
import { EXCEPTIONS_MAX, type Sessions } from "../state/clients.ts";
import type { RuleConnections } from "../state/events.ts";
import { isSettled } from "../state/kernel.ts";
import { type Draft, hasShare, log, timing, type WlbsState } from "../state/state.ts";
import type { Marks } from "../table/marks.ts";
import { MARK, type PortRule } from "../types.ts";

/** Sessions are not kept if the rule is disabled, or if its probe fails and another host can serve. */
function mayKeep(s: WlbsState, rule: PortRule): boolean {
  const isFailing = rule.probe !== null && s.seen.health.get(rule.name)?.health === "failing";
  const isDisabled = getOwn(s.intent.ruleStates, rule.name) === "disabled";
  return keepsSessions(rule) && !isDisabled && (!isFailing || hasShare(s, rule));
}

function clientsText(sessions: ReadonlyMap<string, Sessions>): string {
  return JSON.stringify([...sessions].map(([rule, clients]) => [rule, [...clients.keys()]]));
}

function setSessions(s: WlbsState, rows: readonly [string, Sessions][]): void {
  const { clients, kernel } = s;
  const sessions = new Map(rows.filter(([, kept]) => kept.size > 0));
  const isSame = clientsText(sessions) === clientsText(clients.sessions);
  clients.sessions = sessions;
  if (isSame) return;
  clients.sessionsVersion += 1;
  kernel.dirty = true;
  // A client can connect until the kernel releases it, so earlier counts must not finish a drain.
  kernel.drainingSince = Number.POSITIVE_INFINITY;
}

/** Drops all sessions, for a host that can no longer be sure that other hosts ignore its clients. */
export function forgetSessions(s: WlbsState): void {
  setSessions(s, []);
  s.clients.handover = null;
}

/** Called after buckets are released for a new epoch. `before` has the marks from before the release. */
export function beginHandover({ s, now }: Draft, before: readonly (Marks | null)[]): void {
  const { clients, kernel } = s;
  const rules = s.policies.active?.policy.rules ?? [];
  const isKept = (name: string): boolean => rules.some((rule) => rule.name === name && mayKeep(s, rule));
  setSessions(
    s,
    [...clients.sessions].filter(([name]) => isKept(name)),
  );
  const loses = rules.some(
    (rule, slot) => mayKeep(s, rule) && (kernel.slots[slot]?.owned ?? 0) < (before[slot]?.owned ?? 0),
  );
  if (!loses) return;
  const marks = clients.handover?.marks ?? before;
  clients.handover = { marks, until: now + 2 * timing(s).detectMs, askedFor: 0 };
}

/** Requests a count once the kernel refuses new connections in the released buckets, so that the count misses none. */
export function requestSessionCount({ s, effects }: Draft): void {
  const { clients, kernel } = s;
  if (!clients.handover || !isSettled(s) || clients.handover.askedFor === kernel.confirmed) return;
  clients.handover = { ...clients.handover, askedFor: kernel.confirmed };
  effects.push({ kind: "countNow" });
}

type Moved = NonNullable<RuleConnections["moved"]>[number];

/** Whether this host answered the client before the handover, as the bucket's owner or through extended affinity. */
function answeredBefore(s: WlbsState, slot: number): (connection: Moved) => boolean {
  const marks = s.clients.handover?.marks[slot]?.marks;
  const announced = new Set(s.notices.announced.exceptions.bySlot[slot]);
  const rule = s.policies.active?.policy.rules[slot];
  const sticky = s.clients.sticky.get(rule?.name ?? "");
  return ({ client, bucket }) =>
    marks?.[bucket] === MARK.owned || (announced.has(client) && !!sticky?.has(client));
}

/** Applies a connection count: drops clients whose sessions are over and, during a handover, adds those in released buckets. */
export function countSessions(draft: Draft, counted: readonly RuleConnections[]): void {
  const { s } = draft;
  const { clients } = s;
  const isHandover = clients.handover !== null && isSettled(s);
  if (!isHandover && clients.sessions.size === 0) return;
  const rows = (s.policies.active?.policy.rules ?? []).map((rule, slot): [string, Sessions] => {
    const moved = mayKeep(s, rule) ? (counted.find(({ name }) => name === rule.name)?.moved ?? []) : [];
    const isAdded = isHandover ? answeredBefore(s, slot) : () => false;
    const before = clients.sessions.get(rule.name);
    const elsewhere = new Set(s.notices.elsewhere.bySlot[slot]);
    const kept = new Map<string, Set<string>>();
    for (const connection of moved) {
      const { client, id } = connection;
      if (elsewhere.has(client)) continue;
      const isKept = hasShare(s, rule) ? before?.has(client) : before?.get(client)?.has(id);
      if (isKept || isAdded(connection)) kept.set(client, (kept.get(client) ?? new Set<string>()).add(id));
    }
    if (kept.size > EXCEPTIONS_MAX)
      log(
        draft,
        "warn",
        `${rule.name} has ${kept.size} clients with sessions in moved buckets; only ${EXCEPTIONS_MAX} stay on this host`,
      );
    return [rule.name, new Map([...kept].sort(([a], [b]) => (a < b ? -1 : 1)).slice(0, EXCEPTIONS_MAX))];
  });
  setSessions(s, rows);
  if (isHandover) clients.handover = null;
}

/** The clients that stay on this host because they have a session in this rule. */
export function sessionClients(s: WlbsState, { name }: PortRule): string[] {
  return [...(s.clients.sessions.get(name)?.keys() ?? [])];
}
