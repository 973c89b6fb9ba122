/** Decides which unknown connections this host resets: those that no other host can have (docs/internals/decisions/0027). */
import { isNewer } from "../membership/epoch.ts";
import { livePeers } from "../membership/peer-tracking.ts";
import { areSame, type Holder, LISTED_MAX, type Spared } from "../state/holdings.ts";
import { hasConverged } from "../state/membership.ts";
import type { HoldingsPage } from "../state/messages.ts";
import { type Draft, includes, type WlbsState } from "../state/state.ts";
import { bitmapOf, intersection, union } from "../table/bitmaps.ts";
import { MARK } from "../types.ts";
import { presentHolders, trackHolders } from "./holders.ts";

type Announcement = readonly HoldingsPage[];

/** Within an epoch, each host announces fewer and fewer connections. An install for every announcement would overload a large cluster. */
const REFINE_PERIOD_MS = 1000;

/** Null unless it covers the last epoch that the host has entered. */
function announcementOf(s: WlbsState, { announced, entered }: Holder): Announcement | null {
  const whole = announced?.whole;
  const epoch = whole?.pages[0]?.epoch;
  return epoch && whole.slotsDigest === s.policies.active?.digest && !isNewer(entered, epoch)
    ? whole.pages
    : null;
}

/** Each host's list replaces its draining buckets, for as many hosts as fit. */
function sparedBy(s: WlbsState, announcements: readonly Announcement[]): Spared {
  const { slots, isDefaultHost } = s.kernel;
  const keys = new Set<number>();
  const spared: { slots: number; bitmap: Uint8Array }[] = [];
  let unruled = false;
  for (const pages of announcements) {
    const list = pages.flatMap((page) => page.keys);
    const isListed = pages[0]?.isListed === true && keys.size + list.length <= 2 * LISTED_MAX;
    if (isListed) for (const key of list) keys.add(key);
    unruled ||= !isListed || pages[0]?.isDefault === true;
    for (const page of pages)
      spared.push({
        slots: page.slots,
        bitmap: isListed ? page.assigned : union([page.assigned, page.draining]),
      });
  }
  const owned = new Map(
    [...new Set(slots)].map((marks) => [marks, bitmapOf(marks?.marks ?? new Uint8Array(0), MARK.owned)]),
  );
  const bySlot = slots.map((marks, slot) => {
    const theirs = union(spared.flatMap((one) => (one.slots & (1 << slot) ? [one.bitmap] : [])));
    return intersection(theirs, owned.get(marks) ?? new Uint8Array(0));
  });
  return { bySlot, unruled: unruled && isDefaultHost, keys: [...keys].sort((a, b) => a - b) };
}

function isSameSpared(a: Spared | null, b: Spared | null): boolean {
  if (a === null || b === null) return a === b;
  const isSameSlot = (bitmap: Uint8Array, slot: number): boolean =>
    bitmap.every((byte, at) => byte === b.bySlot[slot]?.[at]);
  return (
    a.unruled === b.unruled &&
    areSame(a.keys, b.keys) &&
    a.bySlot.length === b.bySlot.length &&
    a.bySlot.every(isSameSlot)
  );
}

/**
 * Waits during a convergence, and once a member is missing, because an install would delay the takeover. That is safe: no other host
 * gains a connection in a bucket that this host keeps.
 */
export function refreshResets(draft: Draft): void {
  const { s, now } = draft;
  const staying = livePeers(s, now).filter(
    ({ beat }) => beat.stage === "member" && includes(s.standing.view?.members ?? [], beat),
  );
  if (hasConverged(s.standing) && staying.length + 1 === s.standing.view?.members.length) updateResets(draft);
  else trackHolders(draft);
}

/** Call this with each take. */
export function updateResets(draft: Draft): void {
  const { s, now } = draft;
  const { holdings } = s;
  trackHolders(draft);
  const present = presentHolders(s, now);
  const all = [...present.values()].map((holder) => announcementOf(s, holder));
  const inputs = [s.kernel.taken, ...all];
  if (areSame(inputs, holdings.inputs)) return;
  const epochs = all.flatMap((pages) => [pages?.[0]?.epoch.counter, pages?.[0]?.epoch.coordinator]);
  const basis = [s.kernel.taken, ...epochs];
  if (areSame(basis, holdings.basis) && now < holdings.computedAt + REFINE_PERIOD_MS) return;
  const lost = [...holdings.holders.keys()].filter((node) => !present.has(node));
  Object.assign(holdings, { inputs, basis, lost, computedAt: now });
  const spared = all.every((pages) => pages !== null) ? sparedBy(s, all) : null;
  if (isSameSpared(spared, holdings.spared)) return;
  holdings.spared = spared;
  holdings.version += 1;
}
