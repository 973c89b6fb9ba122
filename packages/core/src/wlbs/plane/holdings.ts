/** Announces where this host has connections, so that the other hosts don't reset them (docs/internals/decisions/0027). */
import { connectionKey } from "../hash/bucket.ts";
import { planeRuleBase } from "../policy.ts";
import { areSame, LISTED_MAX } from "../state/holdings.ts";
import { type HoldingsPage, PAGE_KEYS } from "../state/messages.ts";
import { type Draft, self, type WlbsState } from "../state/state.ts";
import { bitmapOf } from "../table/bitmaps.ts";
import { MARK } from "../types.ts";
import { paginate, sendPages } from "./announce.ts";
import { keepsSticky } from "./sticky.ts";

/** Each new list costs the other hosts an install. An outdated one only has too many connections. */
const RELIST_PERIOD_MS = 5000;
/** Each version is sent this often, in case a page is lost. A cluster at rest sends none. */
const SENDS = 6;
const RESEND_PERIOD_MS = 1000;

const noBuckets = new Uint8Array(0);

/** The sticky clients that may still open connections outside this host's buckets. Null if they are unknown or too many. */
function stickyKeys(s: WlbsState): number[] | null {
  const { clients, kernel } = s;
  const active = s.policies.active;
  const keys: number[] = [];
  for (const [slot, rule] of (active?.policy.rules ?? []).entries()) {
    const marks = kernel.slots[slot]?.marks;
    if (!marks || !keepsSticky(s, rule)) continue;
    if (clients.stickySlots !== active?.slots || clients.stickyAt < kernel.drainingSince) return null;
    const keyed = planeRuleBase(rule);
    for (const [address, bucket] of clients.sticky.get(rule.name) ?? []) {
      if (marks[bucket] === MARK.owned) continue;
      if (keys.push(connectionKey(keyed, { address, port: 0 }, active.policy.hashSeed)) > LISTED_MAX)
        return null;
    }
  }
  return keys;
}

/** Takes the keys from a count that began after the kernel's last release of buckets. */
export function listConnections({ s, now }: Draft, counted: readonly number[] | undefined): void {
  const { list } = s.holdings;
  const { releases } = s.kernel;
  if (list?.releases === releases && now < list.at + RELIST_PERIOD_MS) return;
  const sticky = counted && stickyKeys(s);
  const all = counted && sticky ? [...new Set([...counted, ...sticky])].sort((a, b) => a - b) : null;
  const keys = all && all.length <= LISTED_MAX ? all : null;
  s.holdings.list = {
    releases,
    at: now,
    keys: keys && list?.keys && areSame(keys, list.keys) ? list.keys : keys,
  };
}

function listedKeys({ holdings: { list }, kernel }: WlbsState): number[] | null {
  return list?.releases === kernel.releases ? list.keys : null;
}

type Content = Pick<HoldingsPage, "slots" | "assigned" | "draining" | "keys">;

/** One page for each group of slots with the same marks and owners. */
function bucketPages(s: WlbsState): Content[] {
  const tables = s.standing.view ? s.tables.distribution.slots : [];
  const { slots } = s.kernel;
  const pages = new Map<number, Content>();
  for (const [slot, marks] of slots.entries()) {
    const table = tables[slot];
    const first = slots.findIndex((other, at) => other === marks && tables[at] === table);
    const page = pages.get(first) ?? {
      slots: 0,
      assigned: table ? bitmapOf(table.owners, self(s).hostId) : noBuckets,
      draining: marks ? bitmapOf(marks.marks, MARK.draining) : noBuckets,
      keys: [],
    };
    pages.set(first, { ...page, slots: (page.slots | (1 << slot)) >>> 0 });
  }
  return [...pages.values()];
}

function pagesOf(s: WlbsState): HoldingsPage[] {
  const keys = listedKeys(s);
  const listPages = Array.from({ length: Math.ceil((keys?.length ?? 0) / PAGE_KEYS) }, (_, page) => ({
    keys: keys?.slice(page * PAGE_KEYS, (page + 1) * PAGE_KEYS) ?? [],
  }));
  const contents: Partial<Content>[] = [...bucketPages(s), ...listPages];
  const empty = {
    epoch: s.holdings.own.epoch,
    isDefault: s.standing.view?.defaultHost === self(s).hostId,
    isListed: keys !== null,
    slots: 0,
    assigned: noBuckets,
    draining: noBuckets,
    keys: [],
  };
  return contents.length === 0 ? [empty] : contents.map((content) => ({ ...empty, ...content }));
}

/** Call this before a heartbeat reports a release, so that the new owners have the announcement when they take the buckets. */
export function announceHoldings(draft: Draft): void {
  const { s, now } = draft;
  const { holdings } = s;
  const { view } = s.standing;
  const active = s.policies.active;
  // The epoch's tables are for other slots, until its policy is active.
  if (!active || (view && view.policyDigest !== active.digest)) return;
  const inputs = [view?.epoch.counter, view?.epoch.coordinator, active, s.kernel.slots, listedKeys(s)];
  if (!areSame(inputs, holdings.own.inputs)) {
    const { version, epoch } = holdings.own;
    holdings.own = { inputs, version: version + 1, epoch: view?.epoch ?? epoch, sends: 0, sentAt: 0 };
  }
  const { version, sends, sentAt } = holdings.own;
  if (sends >= SENDS || (sends > 0 && now < sentAt + RESEND_PERIOD_MS)) return;
  holdings.own = { ...holdings.own, sends: sends + 1, sentAt: now };
  const pages = paginate(pagesOf(s), { slots: active.digest, version });
  sendPages(
    draft,
    active.policy.cluster,
    pages.map((page) => ({ kind: "holdings", ...page })),
  );
}
