/** Handles events that only report observations: probe results, link state, other machines on the segment, and dropped heartbeats. */

import { livePeers } from "../membership/peer-tracking.ts";
import { endedHolds, withRelapses } from "../membership/relapses.ts";
import type { WlbsEvent } from "../state/events.ts";
import type { ProbeResult } from "../state/observations.ts";
import type { Draft } from "../state/state.ts";

const MINUTE_MS = 60_000;

/** Records a probe result. The first result, and every change to or from failing, triggers a new epoch. */
export function recordHealth(draft: Draft, event: WlbsEvent & { kind: "health" }): void {
  const { rule, health, text, unasked = null, isOnTrial = false, isOverdue, failure } = event;
  useResult(draft, rule, { health, text, unasked, isOnTrial, isOverdue, failure });
}

export function endHolds(draft: Draft): void {
  for (const [rule, result] of endedHolds(draft.s, draft.now)) useResult(draft, rule, result);
}

function useResult(draft: Draft, rule: string, latest: ProbeResult): void {
  const { s } = draft;
  const { seen } = s;
  const result = withRelapses(draft, rule, latest);
  const { health, unasked } = result;
  const wasFailing = seen.health.get(rule)?.health === "failing";
  seen.health = new Map(seen.health).set(rule, result);
  // A probe that cannot run does not mean that the service has failed. The host serves, and reports a problem.
  const isFirst = seen.unproven.has(rule) && (health !== "unknown" || unasked !== null);
  if (isFirst) seen.unproven = new Map([...seen.unproven].filter(([name]) => name !== rule));
  if (!isFirst && wasFailing === (health === "failing")) return;
  if (s.identity.me) s.journal.lastChange = { hostId: s.identity.me.hostId, cause: "rule-state" };
  draft.urgent = true;
}

export function recordLink(draft: Draft, event: WlbsEvent & { kind: "link" }): void {
  const { seen, kernel } = draft.s;
  const { kind: _kind, now, ...link } = event;
  const before = seen.link;
  const same = before?.up === link.up && before.mac === link.mac;
  seen.link = { ...link, since: before?.up === link.up ? before.since : now };
  if (!same) draft.urgent = true;
  // The missing interface may be why the kernel rejected the plane, so don't wait for the backoff.
  if (link.up && kernel.fault) kernel.fault = { ...kernel.fault, retryAt: now };
}

export function recordReception(draft: Draft, { reception, now }: WlbsEvent & { kind: "reception" }): void {
  const { seen, identity, journal } = draft.s;
  if (reception === seen.reception) return;
  // The link has only just begun to work, and heartbeats may follow.
  if (seen.reception === "silent" && seen.link?.up) seen.link = { ...seen.link, since: now };
  if (seen.reception !== "silent" && identity.me)
    journal.lastChange = { hostId: identity.me.hostId, cause: "rule-state" };
  seen.reception = reception;
  draft.urgent = true;
}

export function recordSeen(draft: Draft, event: WlbsEvent & { kind: "seen" }): void {
  const { seen } = draft.s;
  seen.probesHeardFrom = event.probesHeardFrom;
  seen.claims = event.claims;
  seen.claimantsHeardAt = new Map(
    [...seen.claimantsHeardAt].filter(([mac]) => event.claims.some((claim) => claim.mac === mac)),
  );
}

/** Omits the hosts with another policy, which may have the unicast transport. */
export function recordBlocked({ s, now }: Draft, event: WlbsEvent & { kind: "blocked" }): void {
  const { newest } = s.policies;
  const others = livePeers(s, now).flatMap(({ beat }) =>
    beat.policyDigest === newest?.digest ? [] : beat.node,
  );
  const excused = newest?.policy.hosts.filter(({ node }) => others.includes(node)) ?? [];
  s.seen.blockedFrom = event.from.filter(
    ({ address }) => !excused.some((host) => host.dedicatedIp === address),
  );
}

/** Keeps the counts from the last minute, to distinguish ongoing rejections from old ones. */
export function recordRejected(draft: Draft, event: WlbsEvent & { kind: "rejected" }): void {
  const { now } = draft;
  const { seen } = draft.s;
  const kept = seen.rejected.before.filter(({ at }, i, all) => at > now - MINUTE_MS || i === all.length - 1);
  const latest = kept.at(-1);
  const isDue = !latest || now - latest.at >= MINUTE_MS / 6;
  const before = isDue ? [...kept, { at: now, counts: seen.rejected.counts }] : kept;
  seen.rejected = { counts: event.counts, last: event.last, before };
}
