/** Keeps a host out of a rule for longer each time if its probe keeps failing and recovering, because every failure costs clients. */
import { backoffMs } from "../../fleet/index.ts";
import type { ProbeResult, Relapses } from "../state/observations.ts";
import { type Draft, hasShare, type WlbsState } from "../state/state.ts";
import { sharesOf } from "../table/shares.ts";
import { livePeers } from "./peer-tracking.ts";
import { flagsOf } from "./rule-flags.ts";

/** A failure this soon after a return to service is a relapse. */
const RELAPSE_MS = 300_000;
/** Two failures can be an admin's two restarts. */
const FREE_FAILURES = 2;
const holdBackoff = { firstMs: 15_000, maxMs: 600_000 };

/** For how long the rule's probe must pass before the host takes clients again. */
export function holdMsOf({ seen }: WlbsState, rule: string): number {
  const repeats = (seen.relapses.get(rule)?.count ?? 0) - FREE_FAILURES;
  return repeats > 0 ? backoffMs(repeats - 1, holdBackoff) : 0;
}

function hasHealthyPeer(s: WlbsState, name: string, now: number): boolean {
  const rule = s.policies.active?.policy.rules.find((one) => one.name === name);
  const healthy = livePeers(s, now).flatMap(({ beat }) => {
    const flags = flagsOf(s, beat);
    return beat.view && beat.linkUp && !flags.failing.has(name) ? [{ ...beat, ...flags }] : [];
  });
  return rule !== undefined && (sharesOf(rule, healthy)?.some(({ weight }) => weight > 0) ?? false);
}

function change({ seen }: WlbsState, rule: string, relapses: Relapses): void {
  seen.relapses = new Map(seen.relapses).set(rule, relapses);
}

/** Returns the result that counts, which is still a failure while the host is held. */
export function withRelapses({ s, now }: Draft, rule: string, result: ProbeResult): ProbeResult {
  const before = s.seen.health.get(rule);
  const known = s.seen.relapses.get(rule) ?? { count: 0, returnedAt: Number.NEGATIVE_INFINITY, held: null };
  if (result.health === "failing") {
    const isNew = before?.health === "healthy" && hasShare(s, { name: rule });
    const earlier = now - known.returnedAt < RELAPSE_MS ? known.count : 0;
    change(s, rule, { ...known, count: isNew ? earlier + 1 : known.count, held: null });
    return result;
  }
  if (before?.health !== "failing") return result;
  const until = known.held?.until ?? now + holdMsOf(s, rule);
  const isHeld = now < until && hasHealthyPeer(s, rule, now);
  change(s, rule, isHeld ? { ...known, held: { result, until } } : { ...known, held: null, returnedAt: now });
  return isHeld ? { ...before, text: "passing again after repeated failures" } : result;
}

/** Ends the holds at the next reevaluation. */
export function forgetRelapses({ seen }: WlbsState): void {
  seen.relapses = new Map(
    [...seen.relapses].map(([rule, { held, returnedAt }]) => [
      rule,
      { count: 0, returnedAt, held: held && { ...held, until: 0 } },
    ]),
  );
}

/** The results of the rules whose hold is over, or for which no healthier host is left. */
export function endedHolds(s: WlbsState, now: number): [string, ProbeResult][] {
  return [...s.seen.relapses].flatMap(([rule, { held }]): [string, ProbeResult][] =>
    held && (now >= held.until || !hasHealthyPeer(s, rule, now)) ? [[rule, held.result]] : [],
  );
}
