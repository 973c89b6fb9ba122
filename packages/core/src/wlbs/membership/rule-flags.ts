/** Encodes rule states in heartbeats, with one bit per slot of the sender's policy. */

import { getOwn } from "../../fleet/records.ts";
import { isProbed } from "../policy.ts";
import type { StoredPolicy } from "../state/identity.ts";
import type { Heartbeat } from "../state/messages.ts";
import { policyFor, type WlbsState } from "../state/state.ts";
import { slotsOf } from "../table/slots.ts";
import type { WlbsPolicy } from "../types.ts";
import { unavailableWorkers } from "./worker-claims.ts";

const NONE: ReadonlySet<string> = new Set();

function toMask(policy: WlbsPolicy, isSet: (rule: string) => boolean): number {
  return slotsOf(policy).reduce(
    (mask, { name }, slot) => (isSet(name) ? (mask | (1 << slot)) >>> 0 : mask),
    0,
  );
}

function toNames(mask: number, policy: WlbsPolicy | undefined): ReadonlySet<string> {
  if (mask === 0 || !policy) return NONE;
  return new Set(slotsOf(policy).flatMap(({ name }, slot) => ((mask & (1 << slot)) === 0 ? [] : [name])));
}

/** The policy whose slots our heartbeat's bits refer to. */
function flagPolicy(s: WlbsState): StoredPolicy | null {
  const { standing } = s;
  return standing.stage === "member" && standing.view
    ? policyFor(s, standing.view.policyDigest)
    : s.policies.newest;
}

/**
 * New probed rules, which have no bit in a heartbeat under `policy`. They count as closed, so the epoch that introduces them assigns
 * them to no host, and the next epoch uses the probe results.
 */
function unreported(s: WlbsState, policy: WlbsPolicy | undefined): string[] {
  if (!policy) return [];
  const current = s.standing.view && policyFor(s, s.standing.view.policyDigest);
  return [s.policies.newest, current]
    .flatMap((held) => (held && held.policy !== policy ? held.policy.rules.filter(isProbed) : []))
    .flatMap(({ name }) => (policy.rules.some((rule) => rule.name === name) ? [] : [name]));
}

/** The rule state bitmasks for our heartbeat. */
export function ownMasks(s: WlbsState): { closed: number; failing: number } {
  const policy = flagPolicy(s)?.policy;
  if (!policy) return { closed: 0, failing: 0 };
  const unavailable = unavailableWorkers(s, policy);
  return {
    closed: toMask(
      policy,
      (rule) =>
        getOwn(s.intent.ruleStates, rule) !== undefined ||
        s.seen.unproven.has(rule) ||
        unavailable.includes(rule),
    ),
    failing: toMask(policy, (rule) => s.seen.health.get(rule)?.health === "failing"),
  };
}

/** Names of the rules that are closed or failing here. */
export function ownFlags(s: WlbsState): { closed: ReadonlySet<string>; failing: ReadonlySet<string> } {
  const failing = [...s.seen.health].filter(([, { health }]) => health === "failing");
  return {
    closed: new Set([
      ...Object.keys(s.intent.ruleStates),
      ...s.seen.unproven.keys(),
      ...unavailableWorkers(s, flagPolicy(s)?.policy),
      ...unreported(s, flagPolicy(s)?.policy),
    ]),
    failing: new Set(failing.map(([rule]) => rule)),
  };
}

/** Names of the rules that are closed or failing at the sender. */
export function flagsOf(s: WlbsState, beat: Heartbeat) {
  const policy = policyFor(s, beat.view?.policyDigest ?? beat.policyDigest)?.policy;
  const closed = new Set([...toNames(beat.closed, policy), ...unreported(s, policy)]);
  return { closed, failing: toNames(beat.failing, policy) };
}
