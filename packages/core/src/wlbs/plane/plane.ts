/**
 * Turns decisions into the kernel's desired state for each rule's buckets: releasing, taking, trimming and blocking them.
 */

import { backoffMs } from "../../fleet/index.ts";
import { getOwn } from "../../fleet/records.ts";
import { mappingDigest, ruleKey } from "../policy.ts";
import type { StoredPolicy } from "../state/identity.ts";
import { ownsAnything } from "../state/kernel.ts";
import { type Draft, log, self, type WlbsState } from "../state/state.ts";
import type { Distribution, OwnerTable } from "../table/distribution.ts";
import { ALL_DRAINING, ALL_FOREIGN, type Marks, mapMarks } from "../table/marks.ts";
import { MARK, type PortRule, type WlbsPolicy } from "../types.ts";
import { extrasOf, isFront, planeOf } from "./compose.ts";
import { leaseUntil } from "./lease.ts";

/** The maximum backoff after a failed install. It starts at 1 s and doubles. */
const RETRY_MS_MAX = 30_000;

function hasNewDraining(after: Marks | null, before: Marks | null): boolean {
  if (!after || after === before || after.draining === 0) return false;
  return after.marks.some((mark, i) => mark === MARK.draining && before?.marks[i] !== MARK.draining);
}

function setSlots(draft: Draft, slots: (Marks | null)[], isDefaultHost: boolean): void {
  const { kernel } = draft.s;
  const same = slots.length === kernel.slots.length && slots.every((marks, i) => marks === kernel.slots[i]);
  if (same && isDefaultHost === kernel.isDefaultHost) return;
  // A former default host drains its connections on ports that have no rule.
  const hasHandedOver = kernel.isDefaultHost && !isDefaultHost;
  if (hasHandedOver || slots.some((marks, i) => hasNewDraining(marks, kernel.slots[i] ?? null))) {
    kernel.drainingSince = Number.POSITIVE_INFINITY;
    kernel.releases += 1;
  }
  kernel.slots = slots;
  kernel.isDefaultHost = isDefaultHost;
  kernel.dirty = true;
}

/** Whether the rule is blocked on this host, regardless of who owns its buckets. */
function isBlocked(s: WlbsState, rule: PortRule): boolean {
  return rule.mode === "disabled" || getOwn(s.intent.ruleStates, rule.name) === "disabled";
}

/** Whether both policies map packets to the same buckets. */
export function sameMapping(a: StoredPolicy | null, b: StoredPolicy): boolean {
  return a !== null && (a.digest === b.digest || mappingDigest(a.policy) === mappingDigest(b.policy));
}

/**
 * Activates a policy on this host. Rules keep their marks if the bucket mapping is unchanged. Otherwise an existing connection could
 * be in any bucket, so all buckets drain until the connections have been counted again.
 */
export function usePolicy(draft: Draft, held: StoredPolicy): void {
  const { s } = draft;
  const { policies, kernel } = s;
  if (policies.active?.digest === held.digest && kernel.slots.length === held.policy.rules.length) return;
  const before = policies.active;
  const keeps = sameMapping(before, held);
  const keys = (before?.policy.rules ?? []).map(ruleKey);
  kernel.slots = held.policy.rules.map((rule) => {
    if (isBlocked(s, rule)) return null;
    const marks = keeps ? kernel.slots[keys.indexOf(ruleKey(rule))] : undefined;
    return marks ?? (keeps ? ALL_FOREIGN : ALL_DRAINING);
  });
  const mac = policies.active?.policy.clusterMac;
  if (mac !== undefined && mac !== held.policy.clusterMac)
    policies.formerMacs = new Map(policies.formerMacs).set(mac, draft.now);
  policies.active = held;
  kernel.drainingSince = Number.POSITIVE_INFINITY;
  kernel.releases += 1;
  kernel.owners = null;
  kernel.taken = null;
  kernel.dirty = true;
}

/** Blocks the rules that a command has disabled on this host, and unblocks the others. The buckets move with the next epoch. */
export function applyRuleStates(draft: Draft): void {
  const { s } = draft;
  if (!s.policies.active) return;
  const slots = s.policies.active.policy.rules.map((rule, slot) =>
    isBlocked(s, rule) ? null : (s.kernel.slots[slot] ?? ALL_FOREIGN),
  );
  setSlots(draft, slots, s.kernel.isDefaultHost);
}

/** The table in the next distribution that corresponds to our rule in `slot`. */
function tableFor(s: WlbsState, next: { distribution: Distribution; policy: WlbsPolicy }, slot: number) {
  const rule = s.policies.active?.policy.rules[slot];
  const at = rule ? next.policy.rules.findIndex((other) => ruleKey(other) === ruleKey(rule)) : -1;
  return next.distribution.slots[at] ?? null;
}

/**
 * The "break" in break-before-make: keeps only the buckets that we own both now and in `next`. The others drain, so their
 * connections stay here. If `next` is null, every bucket drains until the connections have been counted again.
 */
export function release(
  draft: Draft,
  next: { distribution: Distribution; policy: WlbsPolicy; isDefault: boolean } | null,
): void {
  const { s } = draft;
  const { kernel } = s;
  const { hostId } = self(s);
  const slots = next
    ? mapMarks(
        kernel.slots,
        (slot) => tableFor(s, next, slot),
        (mark, bucket, table) => {
          if (mark !== MARK.owned) return mark;
          return table?.owners[bucket] === hostId ? MARK.owned : MARK.draining;
        },
      )
    : kernel.slots.map((marks) => marks && ALL_DRAINING);
  setSlots(draft, slots, kernel.isDefaultHost && next?.isDefault === true);
  kernel.taken = null;
}

/** The "make" in break-before-make: takes all buckets that `distribution` assigns to us, including draining ones. */
export function take(draft: Draft, distribution: Distribution, isDefault: boolean): void {
  const { s } = draft;
  const { kernel } = s;
  const { hostId } = self(s);
  if (kernel.taken === distribution) return;
  const slots = mapMarks<OwnerTable | null>(
    kernel.slots,
    (slot) => distribution.slots[slot] ?? null,
    (mark, bucket, table) => {
      if (table?.owners[bucket] === hostId) return MARK.owned;
      return mark === MARK.owned ? MARK.draining : mark;
    },
  );
  setSlots(draft, slots, isDefault);
  if (isFront(s)) {
    // The front host forwards by these tables, so it installs them even if its own buckets are unchanged.
    kernel.dirty = true;
    // A host that returns from a split or a pause may have announced itself as the front host.
    s.intent.announcement += 1;
  }
  kernel.owners = distribution;
  kernel.taken = distribution;
}

/** Stops draining the buckets that have no connections. `isBusy` is called once for all rules that share marks. */
export function trimDraining(draft: Draft, isBusy: (slots: number[], bucket: number) => boolean): void {
  const { kernel } = draft.s;
  const sharing = (slot: number) =>
    kernel.slots.flatMap((marks, other) => (marks === kernel.slots[slot] ? [other] : []));
  const groups = new Map(kernel.slots.map((marks, slot) => [marks, sharing(slot)]));
  const slots = mapMarks(
    kernel.slots,
    (slot) => groups.get(kernel.slots[slot] ?? null) ?? [],
    (mark, bucket, group) => (mark === MARK.draining && !isBusy(group, bucket) ? MARK.foreign : mark),
  );
  setSlots(draft, slots, kernel.isDefaultHost);
}

/** Requests an install if the kernel's state differs from the desired state. */
export function install(draft: Draft): void {
  const { s, now } = draft;
  const { kernel } = s;
  if (s.standing.stage === "failed" || !s.policies.active || !s.identity.me) return;
  const extras = extrasOf(s);
  if (!kernel.dirty && extras === kernel.extras) return;
  kernel.extras = extras;
  kernel.asked += 1;
  kernel.askedAt = now;
  kernel.dirty = false;
  kernel.present = true;
  if (!ownsAnything(s)) kernel.servesFrom = null;
  else if (kernel.servesFrom === null || kernel.leaseUntil <= now) kernel.servesFrom = kernel.asked;
  kernel.leaseUntil = Math.max(kernel.leaseUntil, leaseUntil(s, now));
  const plane = planeOf(s, { active: s.policies.active.policy, me: s.identity.me, now });
  draft.effects.push({ kind: "install", plane, leaseUntil: kernel.leaseUntil });
}

/**
 * Installs changes other than bucket ownership: the front host's peers, and other hosts' exceptions. A joining host installs an empty
 * plane before it is admitted, so that the redistribution need not wait for that.
 */
export function refresh(draft: Draft): void {
  const { stage } = draft.s.standing;
  if (stage === "member" || stage === "joining") install(draft);
}

/** Requests removal of the plane. Connections are dropped, so nothing drains afterward. */
export function removePlane(draft: Draft): void {
  const { kernel } = draft.s;
  kernel.asked += 1;
  kernel.askedAt = draft.now;
  kernel.slots = kernel.slots.map((marks) => marks && ALL_FOREIGN);
  kernel.isDefaultHost = false;
  kernel.owners = null;
  kernel.taken = null;
  kernel.dirty = true;
  kernel.present = false;
  kernel.leaseUntil = 0;
  draft.effects.push({ kind: "remove", generation: kernel.asked });
}

/**
 * Handles the result of an install. After an error the kernel's state is unknown, so the host stops renewing the lease. The kernel
 * then stops accepting new flows but keeps its connections, and the host tries to rejoin later.
 */
export function installed(draft: Draft, generation: number, error: string | null): void {
  const { s, now } = draft;
  if (generation !== s.kernel.asked) return;
  if (error === null) {
    s.kernel.confirmed = generation;
    // Earlier counts may have assigned connections to different buckets.
    if (s.kernel.drainingSince === Number.POSITIVE_INFINITY) s.kernel.drainingSince = now;
    s.kernel.fault = null;
    draft.urgent = true;
    return;
  }
  const tries = (s.kernel.fault?.tries ?? 0) + 1;
  const waitMs = backoffMs(tries - 1, { firstMs: 1000, maxMs: RETRY_MS_MAX });
  s.kernel.fault = { message: error, retryAt: now + waitMs, tries };
  s.kernel.dirty = true;
  log(draft, "error", `the kernel rejected the data plane: ${error}; retrying in ${waitMs / 1000} s`);
}
