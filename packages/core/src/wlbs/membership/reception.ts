/** Handles a link that loses packets, or has not delivered any. */
import type { WlbsState } from "../state/state.ts";
import { sharesOf } from "../table/shares.ts";
import { livePeers } from "./peer-tracking.ts";
import { flagsOf } from "./rule-flags.ts";

/** It could serve no client, but its announcements would take the virtual IPs from the hosts that can. A `start` command overrides this. */
export function awaitsFirstPacket(s: WlbsState, now: number): boolean {
  const hasPeers = (s.policies.newest?.policy.hosts.length ?? 0) > 1;
  return (
    s.seen.reception === "silent" && s.standing.isReturning && hasPeers && livePeers(s, now).length === 0
  );
}

/**
 * Whether our heartbeat denies the link. A member then gets only what no other host can take. A host that the loss has cost its
 * membership is not admitted again, which would only repeat that, unless its vote or its server is needed.
 */
export function deniesLink(s: WlbsState, now: number): boolean {
  const policy = s.policies.newest?.policy;
  if (s.seen.reception !== "lossy" || !policy) return false;
  if (s.standing.stage === "member") return true;
  const fit = livePeers(s, now).flatMap(({ beat }) => {
    const { closed, failing } = flagsOf(s, beat);
    return beat.view && beat.linkUp && !beat.draining
      ? [{ ...beat, closed: new Set([...closed, ...failing]), failing }]
      : [];
  });
  const isServed = policy.rules.every(
    (rule) => sharesOf(rule, fit)?.some(({ weight }) => weight > 0) ?? true,
  );
  return policy.partition !== "majority" && fit.length > 0 && isServed;
}
