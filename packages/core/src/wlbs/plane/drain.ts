/**
 * When a draining bucket may be forgotten: its last connection has ended, or it never had one, and no sticky client
 * of ours falls into it.
 */

import { isSticky } from "../policy.ts";
import type { WlbsEvent } from "../state/events.ts";
import { isSettled } from "../state/kernel.ts";
import type { Draft, WlbsState } from "../state/state.ts";
import { sampleSpanMs } from "./drain-estimate.ts";
import { install, trimDraining } from "./plane.ts";
import { countSessions } from "./sessions.ts";
import { keepsSticky } from "./sticky.ts";

/** A handshake that was under way when the bucket began to drain must have had time to be counted. */
const HANDSHAKE_MS = 1000;
/** Every trim is a new install, so it may not follow each closing connection. */
const TRIM_PERIOD_MS = 5000;

type Count = WlbsEvent & { kind: "connections" };

/** Buckets of each slot that must be kept; null = nothing is known of the rule, so all of them. */
function busyBySlot(s: WlbsState, event: Count): (ReadonlySet<number> | null)[] {
  const isSorted = s.clients.stickySlots === s.policies.active?.slots;
  return (s.policies.active?.policy.rules ?? []).map((rule) => {
    const row = event.rules.find(({ name }) => name === rule.name);
    if (!row || (isSticky(rule) && !isSorted)) return null;
    const clients = keepsSticky(s, rule) ? (s.clients.sticky.get(rule.name)?.values() ?? []) : [];
    return new Set([...row.buckets, ...clients]);
  });
}

function noteOpen(draft: Draft, event: Count): void {
  const { s, now } = draft;
  const { intent } = s;
  // A rule is not drained while the kernel still lets a client with a session connect.
  s.clients.openByRule = new Map(
    event.rules.map(({ name, open }) => [name, Math.max(open, s.clients.sessions.get(name)?.size ?? 0)]),
  );
  if (!intent.drain) return;
  const recent = intent.drain.samples.filter(({ at }) => at >= now - sampleSpanMs);
  intent.drain = { ...intent.drain, samples: [...recent, { at: now, open: event.open }] };
}

/** Notes the count and drops empty draining buckets, but never in the middle of a redistribution. */
export function countConnections(draft: Draft, event: Count): void {
  const { s, now } = draft;
  const { standing, kernel } = s;
  noteOpen(draft, event);
  const { sessionsVersion } = s.clients;
  countSessions(draft, event.rules);
  if (s.clients.sessionsVersion !== sessionsVersion) install(draft);
  if (now < kernel.drainingSince + HANDSHAKE_MS) return;
  s.clients.open = { at: now, count: event.open };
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
