/**
 * A host takes no clients for a rule until the rule's probe has a result. Until then its heartbeat reports the rule as closed, which
 * coordinators of every version understand. Reporting it as failing would let `whenAllFail: serve` assign clients too early.
 */
import { isSameJson } from "../../fleet/index.ts";
import { probesOf } from "../../probes/index.ts";
import { isReady } from "../membership/own-heartbeat.ts";
import { forgetRelapses } from "../membership/relapses.ts";
import { isProbed } from "../policy.ts";
import { type Draft, hasShare, type WlbsState } from "../state/state.ts";
import type { PortRule } from "../types.ts";

function forgetVerdict({ seen }: WlbsState, { name }: PortRule): void {
  seen.health = new Map([...seen.health].filter(([rule]) => rule !== name));
  seen.relapses = new Map([...seen.relapses].filter(([rule]) => rule !== name));
}

/** A failing probe stays failing until it has passed. */
function awaitVerdict(s: WlbsState, rule: PortRule): void {
  if (s.seen.health.get(rule.name)?.health === "failing") return;
  forgetVerdict(s, rule);
  s.seen.unproven = new Map(s.seen.unproven).set(rule.name, "due");
}

/** On start, discard old results: they may predate the maintenance that the host was stopped for. */
export function awaitAllProbes(s: WlbsState): void {
  forgetRelapses(s);
  for (const rule of s.policies.newest?.policy.rules.filter(isProbed) ?? []) awaitVerdict(s, rule);
}

/**
 * Called for a new policy. A host that serves a rule keeps its share while a new or changed probe runs for the first time. `before`
 * has the rules whose probes were running, newest first.
 */
export function awaitNewProbes(s: WlbsState, before: readonly PortRule[]): void {
  const probed = s.policies.newest?.policy.rules.filter(isProbed) ?? [];
  s.seen.unproven = new Map(
    [...s.seen.unproven].filter(([name]) => probed.some((rule) => rule.name === name)),
  );
  for (const rule of probed) {
    const old = before.find(({ name }) => name === rule.name);
    const oldProbes = old && isProbed(old) ? probesOf(old) : null;
    if (!oldProbes) forgetVerdict(s, rule);
    if (!isSameJson(oldProbes, probesOf(rule))) forgetRelapses(s);
    if (!isSameJson(oldProbes, probesOf(rule)) && !hasShare(s, rule)) awaitVerdict(s, rule);
  }
}

/** Requests the pending probes once the data plane is ready, because a server may listen only on the virtual IP. */
export function requestProbes({ s, effects }: Draft): void {
  const { seen } = s;
  const rules = [...seen.unproven].flatMap(([rule, stage]) => (stage === "due" ? [rule] : []));
  if (rules.length === 0 || !isReady(s)) return;
  seen.unproven = new Map([...seen.unproven.keys()].map((rule) => [rule, "asked"]));
  effects.push({ kind: "probeNow", rules });
}
