/**
 * Announcements that are sent alongside heartbeats: this host's draining buckets (in direct mode, only the front host receives their
 * packets), and its sticky clients in other hosts' buckets. They are sent in pages on every change, and repeated every second while
 * non-empty, which also recovers from lost pages.
 */

import { reached } from "../membership/phases.ts";
import { hasExceptions } from "../policy.ts";
import type { Announced, DrainsPage, ExceptionsPage } from "../state/clients.ts";
import { isSettled } from "../state/kernel.ts";
import {
  type ConnectionList,
  type Drains,
  type Envelope,
  type Exceptions,
  type Holdings,
  PAGE_CLIENTS,
  type Page,
} from "../state/messages.ts";
import { type Draft, memberKey, self, type WlbsState } from "../state/state.ts";
import { bitmapOf } from "../table/bitmaps.ts";
import type { Marks } from "../table/marks.ts";
import { MARK } from "../types.ts";
import { sessionClients } from "./sessions.ts";
import { exceptionsOf, limitExceptions, stickyPolicy } from "./sticky.ts";

const ANNOUNCE_PERIOD_MS = 1000;
/** An empty exception list is repeated for this long. A host that missed it would keep refusing the previously listed clients. */
const REPEAT_EMPTY_MS = 30_000;

type Unsent<Message extends Envelope> = Omit<Message, keyof Envelope>;
/** One page for each group of slots with the same marks. */
function drainsPages(s: WlbsState): DrainsPage[] {
  const groups = new Map<Marks, number>();
  for (const [slot, marks] of s.kernel.slots.entries()) {
    if (!marks || marks.draining === 0) continue;
    groups.set(marks, ((groups.get(marks) ?? 0) | (1 << slot)) >>> 0);
  }
  const pages = [...groups].map(([marks, slots]) => ({
    slots,
    bitmap: bitmapOf(marks.marks, MARK.draining),
  }));
  return pages.length === 0 ? [{ slots: 0, bitmap: new Uint8Array(0) }] : pages;
}

function exceptionsPages(bySlot: readonly string[][]): ExceptionsPage[] {
  const pages = bySlot.flatMap((clients, slot) =>
    Array.from({ length: Math.ceil(clients.length / PAGE_CLIENTS) }, (_, page) => ({
      slot,
      clients: clients.slice(page * PAGE_CLIENTS, (page + 1) * PAGE_CLIENTS),
    })),
  );
  return pages.length === 0 ? [{ slot: 0, clients: [] }] : pages;
}

/** Numbers the pages of one version. */
export function paginate<Content>(
  pages: readonly Content[],
  { slots, version }: { slots: string; version: number },
): (Page & Content)[] {
  const head = { slotsDigest: slots, version, pages: pages.length };
  return pages.map((content, page) => ({ ...head, page, ...content }));
}

function drainsToSend(draft: Draft, again: boolean): Unsent<Drains>[] {
  const { s } = draft;
  const { notices } = s;
  if (s.policies.active?.policy.mode !== "direct" || !s.kernel.present) return [];
  const { slots } = s.kernel;
  const before = notices.announced.drains;
  const same = before.slots.length === slots.length && before.slots.every((marks, i) => marks === slots[i]);
  const isEmpty = slots.every((marks) => (marks?.draining ?? 0) === 0);
  if (same && (isEmpty || !again)) return [];
  const version = before.version + (same ? 0 : 1);
  notices.announced = { ...notices.announced, drains: { version, slots } };
  return paginate(drainsPages(s), { slots: s.policies.active.slots, version }).map((page) => ({
    kind: "drains",
    ...page,
  }));
}

/** Updates our exceptions. The heartbeat carries their version. */
function updateExceptions(draft: Draft): boolean {
  const { s } = draft;
  const { notices } = s;
  const held = stickyPolicy(s);
  const rules = held?.policy.rules ?? [];
  // Do not announce a change before the kernel has it, or other hosts would take clients that we still answer.
  if (!rules.some(hasExceptions) || !isSettled(s) || s.clients.handover) return false;
  const bySlot = rules.map((rule, slot) => {
    const sessions = new Set(sessionClients(s, rule));
    const sticky = exceptionsOf(s, slot).filter((client) => !sessions.has(client));
    return limitExceptions(draft, { rule: rule.name, slot }, [...sticky, ...sessions]);
  });
  const text = JSON.stringify([held?.slots, bySlot]);
  const { exceptions } = notices.announced;
  const isEmpty = bySlot.every((clients) => clients.length === 0);
  if (text === exceptions.text || (isEmpty && exceptions.version === 0)) return false;
  notices.announced = {
    ...notices.announced,
    exceptions: { version: exceptions.version + 1, text, bySlot, changedAt: draft.now },
  };
  return true;
}

function exceptionsToSend(draft: Draft, again: boolean): Unsent<Exceptions>[] {
  const isNew = updateExceptions(draft);
  const { version, bySlot, changedAt } = draft.s.notices.announced.exceptions;
  const isEmpty = bySlot.every((clients) => clients.length === 0);
  // A joining host waits for the newest version, even if it is empty.
  const isAwaited = draft.s.standing.view?.order !== "stable" || draft.now < changedAt + REPEAT_EMPTY_MS;
  if (version === 0 || (!isNew && (!again || (isEmpty && !isAwaited)))) return [];
  const slots = stickyPolicy(draft.s)?.slots ?? "";
  return paginate(exceptionsPages(bySlot), { slots, version }).map((page) => ({
    kind: "exceptions",
    ...page,
  }));
}

/** Sends changes immediately, and repeats everything once a second, or with every heartbeat during a convergence. */
export function announce(draft: Draft, atOnce: boolean): void {
  const { s, now } = draft;
  const { notices } = s;
  if (s.standing.stage !== "member" || !s.policies.active) return;
  const isAwaited = s.standing.view?.order !== "stable";
  const again = isAwaited || now - notices.announced.at >= ANNOUNCE_PERIOD_MS;
  if (!again && !atOnce) return;
  if (again) notices.announced = { ...notices.announced, at: now };
  sendPages(draft, s.policies.active.policy.cluster, [
    ...drainsToSend(draft, again),
    ...exceptionsToSend(draft, again),
  ]);
}

export function sendPages(
  { s, effects }: Draft,
  cluster: string,
  pages: readonly (Unsent<Drains> | Unsent<Exceptions> | Unsent<Holdings> | Unsent<ConnectionList>)[],
): void {
  for (const content of pages) {
    s.beats.seq += 1;
    effects.push({ kind: "send", message: { ...content, cluster, ...self(s), seq: s.beats.seq } });
  }
}

/** Announces the end of a session as soon as the kernel has released its client. */
export function announceSessions(draft: Draft): void {
  const { s } = draft;
  const { sessionsVersion } = s.clients;
  if (sessionsVersion === s.notices.announced.sessionsVersion || !isSettled(s)) return;
  s.notices.announced = { ...s.notices.announced, sessionsVersion };
  announce(draft, true);
}

/** Stores a page. A version takes effect once all its pages have arrived. */
export function storePage<Content>(
  known: Announced<Content> | undefined,
  page: Page,
  content: Content,
): Announced<Content> {
  const { slotsDigest, version } = page;
  if (known && (known.version > version || known.whole?.version === version)) return known;
  const pages =
    known?.version === version ? [...known.pages] : Array.from({ length: page.pages }, () => null);
  if (page.page < pages.length) pages[page.page] = content;
  const all = pages.filter((other) => other !== null);
  const isWhole = all.length === pages.length;
  return { version, pages, whole: isWhole ? { slotsDigest, version, pages: all } : (known?.whole ?? null) };
}

export function receiveDrains(draft: Draft, message: Drains): void {
  const { notices } = draft.s;
  const key = memberKey(message);
  const { slots, bitmap } = message;
  const after = storePage(notices.drains.get(key), message, { slots, bitmap });
  if (after === notices.drains.get(key)) return;
  notices.drains = new Map(notices.drains).set(key, after);
  draft.needsReevaluation = true;
}

export function receiveExceptions(draft: Draft, message: Exceptions): void {
  const { notices } = draft.s;
  const key = memberKey(message);
  const { slot, clients } = message;
  const after = storePage(notices.exceptions.get(key), message, { slot, clients });
  if (after === notices.exceptions.get(key)) return;
  notices.exceptions = new Map(notices.exceptions).set(key, after);
  draft.needsReevaluation = true;
}

/** Whether any member's newest exceptions may not have fully arrived. */
export function lacksExceptions(s: WlbsState): boolean {
  if (!(stickyPolicy(s)?.policy.rules ?? []).some(hasExceptions)) return false;
  return (s.standing.view?.members ?? []).some((member) => {
    // The commit can reach us through a third host. A heartbeat from before the member's release names an outdated version.
    if (!reached(s, member, "released")) return true;
    const announced = s.others.peers.get(memberKey(member))?.beat.exceptions ?? 0;
    return announced > (s.notices.exceptions.get(memberKey(member))?.whole?.version ?? 0);
  });
}

/** Discards the announcements of hosts that are no longer known. */
export function forgetAnnouncements(s: WlbsState): void {
  const { notices } = s;
  const isGone = (key: string) => !s.others.peers.has(key);
  if ([...notices.drains.keys()].some(isGone)) {
    notices.drains = new Map([...notices.drains].filter(([key]) => !isGone(key)));
  }
  if ([...notices.exceptions.keys()].some(isGone)) {
    notices.exceptions = new Map([...notices.exceptions].filter(([key]) => !isGone(key)));
    notices.exceptionClients = new Map([...notices.exceptionClients].filter(([key]) => !isGone(key)));
  }
}
