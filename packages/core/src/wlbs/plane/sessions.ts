/**
 * Sessions of rules with a port list: when a bucket moves, a client with an open connection stays on its host for new connections
 * too, such as FTP's data connections. It stays until it has no open connection. On a draining host only those count that were
 * open at the move, or a busy client would keep the drain from ever ending.
 *
 * Clients are added only between the release of their bucket and the word `released`, and are announced as exceptions (`sticky.ts`)
 * before that word. So the new owner never answers them.
 */
import { keepsSessions } from "../policy.ts";
import { EXCEPTIONS_MAX, type Sessions } from "../state/clients.ts";
import type { RuleConnections } from "../state/events.ts";
import { isSettled } from "../state/kernel.ts";
import { type Draft, hasShare, log, timing, type WlbsState } from "../state/state.ts";
import type { Marks } from "../table/marks.ts";
import { MARK, type PortRule } from "../types.ts";

/** Not where the rule is disabled, or where its probe fails and another host can serve. */
function mayKeep(s: WlbsState, rule: PortRule): boolean {
  const isFailing = rule.probe !== null && s.seen.health.get(rule.name)?.health === "failing";
  const isDisabled = s.intent.ruleStates[rule.name] === "disabled";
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
  // A client may connect until the kernel has let it go, so earlier counts must not end a drain.
  kernel.drainingSince = Number.POSITIVE_INFINITY;
}

/** For a host that can no longer be sure that the others leave its clients alone. */
export function forgetSessions(s: WlbsState): void {
  setSessions(s, []);
  s.clients.handover = null;
}

/** After buckets were released for a new epoch; `before` are the marks from before that. */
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

/** Asks for a count once the kernel refuses new connections of the released buckets, so that the count misses none. */
export function askSessions({ s, effects }: Draft): void {
  const { clients, kernel } = s;
  if (!clients.handover || !isSettled(s) || clients.handover.askedFor === kernel.confirmed) return;
  clients.handover = { ...clients.handover, askedFor: kernel.confirmed };
  effects.push({ kind: "countNow" });
}

type Moved = NonNullable<RuleConnections["moved"]>[number];

/** Did this host answer the client until the handover: in a bucket of its own, or by extended affinity? */
function answeredBefore(s: WlbsState, slot: number): (connection: Moved) => boolean {
  const marks = s.clients.handover?.marks[slot]?.marks;
  const announced = new Set(s.notices.announced.exceptions.bySlot[slot]);
  const rule = s.policies.active?.policy.rules[slot];
  const sticky = s.clients.sticky.get(rule?.name ?? "");
  return ({ client, bucket }) =>
    marks?.[bucket] === MARK.owned || (announced.has(client) && !!sticky?.has(client));
}

/** Takes a count in: lets go of clients whose sessions have ended, and during a handover adds those of the released buckets. */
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
        `${rule.name} has sessions of ${kept.size} clients in moved buckets; only ${EXCEPTIONS_MAX} stay on this host`,
      );
    return [rule.name, new Map([...kept].sort(([a], [b]) => (a < b ? -1 : 1)).slice(0, EXCEPTIONS_MAX))];
  });
  setSessions(s, rows);
  if (isHandover) clients.handover = null;
}

/** The clients that stay on this host for a session of the rule. */
export function sessionClients(s: WlbsState, { name }: PortRule): string[] {
  return [...(s.clients.sessions.get(name)?.keys() ?? [])];
}
