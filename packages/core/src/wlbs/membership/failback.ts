/**
 * The failback delay: a host that returns after a failure or a reboot is a member at once, but reports that it is waiting. The
 * coordinator then gives it only what no other host can take (`table/shares.ts`).
 */
import { hasConverged } from "../state/membership.ts";
import type { EpochView } from "../state/messages.ts";
import { type Draft, hasShare, log, self, type WlbsState } from "../state/state.ts";

function delayMs(s: WlbsState): number {
  return (s.policies.newest?.policy.failbackDelayS ?? 0) * 1_000;
}

export function isWaiting(s: WlbsState): boolean {
  return s.standing.isReturning && delayMs(s) > 0;
}

/** When the wait ends. It starts when the host becomes a member, so it is null until then. */
export function failbackAt(s: WlbsState): number | null {
  return isWaiting(s) && s.standing.stage === "member" ? s.standing.stageSince + delayMs(s) : null;
}

export function stopWaiting(draft: Draft): void {
  const { s } = draft;
  if (isWaiting(s)) {
    s.journal.lastChange = { hostId: self(s).hostId, cause: "new-member" };
    draft.urgent = true;
  }
  s.standing.isReturning = false;
}

/** Whether there is nothing to wait for: the hosts have just formed the cluster, or this one is needed for every rule anyway. */
function isNeeded(s: WlbsState, view: EpochView): boolean {
  if (view.cause === "cluster-formed" || view.members.length === 1) return true;
  const rules = s.policies.active?.policy.rules.filter(({ mode }) => mode !== "disabled") ?? [];
  return hasConverged(s.standing) && rules.length > 0 && rules.every((rule) => hasShare(s, rule));
}

/** Ends the wait when it is over or pointless. */
export function checkFailback(draft: Draft): void {
  const { s, now } = draft;
  const { isReturning, view } = s.standing;
  if (!isReturning || !view) return;
  const at = failbackAt(s);
  if (at !== null && now >= at) log(draft, "info", "the failback delay is over");
  else if (at !== null && !isNeeded(s, view)) return;
  stopWaiting(draft);
}
