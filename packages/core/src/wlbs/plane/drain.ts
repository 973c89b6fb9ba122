/**
 * Decides when a bucket has finished draining: it has no open connections and none of this host's sticky clients.
 */

import { isSticky } from "../policy.ts";
import type { WlbsEvent } from "../state/events.ts";
import { isSettled } from "../state/kernel.ts";
import type { Draft, WlbsState } from "../state/state.ts";
import { sampleSpanMs } from "./drain-estimate.ts";
import { listConnections } from "./holdings.ts";
import { install, trimDraining } from "./plane.ts";
import { countSessions } from "./sessions.ts";
import { keepsSticky } from "./sticky.ts";

/** Allows time for a handshake that was in progress when the bucket started draining to show up in the count. */
const HANDSHAKE_MS = 1000;
/** Every trim needs an install, so trims are rate-limited. */
const TRIM_PERIOD_MS = 5000;

type Count = WlbsEvent & { kind: "connections" };

/** The buckets that must keep draining, by slot. Null means all of them, because nothing is known about the rule. */
function busyBySlot(s: WlbsState, event: Count): (ReadonlySet<number> | null)[] {
  const isSorted = s.clients.stickySlots === s.policies.active?.slots;
  return (s.policies.active?.policy.rules ?? []).map((rule) => {
    const row = event.rules.find(({ name }) => name === rule.name);
    if (!row || (isSticky(rule) && !isSorted)) return null;
    const clients = keepsSticky(s, rule) ? (s.clients.sticky.get(rule.name)?.values() ?? []) : [];
    return new Set([...row.buckets, ...clients]);
  });
}

function recordOpenConnections(draft: Draft, event: Count): void {
  const { s, now } = draft;
  const { intent } = s;
  // A rule has not drained while the kernel still accepts connections from a client with a session.
  s.clients.openByRule = new Map(
    event.rules.map(({ name, open }) => [name, Math.max(open, s.clients.sessions.get(name)?.size ?? 0)]),
  );
  if (!intent.drain) return;
  const recent = intent.drain.samples.filter(({ at }) => at >= now - sampleSpanMs);
  intent.drain = { ...intent.drain, samples: [...recent, { at: now, open: event.open }] };
}

/** When a count can first finish the drain. Null once that count has been requested. */
export function drainCountAt({ intent, kernel }: WlbsState): number | null {
  return intent.drain && kernel.countAskedFor !== kernel.drainingSince
    ? kernel.drainingSince + HANDSHAKE_MS
    : null;
}

/** The agent's own next count could be a second later. */
export function requestDrainCount({ s, now, effects }: Draft): void {
  if (now < (drainCountAt(s) ?? Number.POSITIVE_INFINITY)) return;
  s.kernel.countAskedFor = s.kernel.drainingSince;
  effects.push({ kind: "countNow" });
}

/** Records a connection count and drops empty draining buckets, except during a redistribution. */
export function countConnections(draft: Draft, event: Count): void {
  const { s, now } = draft;
  const { standing, kernel } = s;
  recordOpenConnections(draft, event);
  const { sessionsVersion } = s.clients;
  countSessions(draft, event.rules);
  if (s.clients.sessionsVersion !== sessionsVersion) install(draft);
  if (now < kernel.drainingSince + HANDSHAKE_MS) return;
  s.clients.open = { at: now, count: event.open };
  if (isSettled(s)) listConnections(draft, event.kept);
  const atRest = standing.stage === "member" ? standing.phase === "applied" : standing.stage === "joining";
  const hasDraining = kernel.slots.some((marks) => (marks?.draining ?? 0) > 0);
  if (!hasDraining || !atRest || !isSettled(s) || now < kernel.trimmedAt + TRIM_PERIOD_MS) return;
  const busy = busyBySlot(s, event);
  const isBusy = (slots: number[], bucket: number) => slots.some((slot) => busy[slot]?.has(bucket) ?? true);
  trimDraining(draft, isBusy);
  if (!kernel.dirty) return;
  kernel.trimmedAt = now;
  install(draft);
}
