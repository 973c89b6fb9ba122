/**
 * Exchanges the lists of open connections. When a host is lost, the others use its list to reach the clients that only wait, and send no
 * packet that could be reset (docs/internals/decisions/0027).
 */
import { epochText } from "../membership/epoch.ts";
import { livePeers } from "../membership/peer-tracking.ts";
import type { Pages } from "../state/connection-lists.ts";
import { isSettled } from "../state/kernel.ts";
import { hasConverged } from "../state/membership.ts";
import type { ConnectionList, ConnectionPage } from "../state/messages.ts";
import { type Draft, memberKey } from "../state/state.ts";
import { sendPages } from "./announce.ts";

/** For all hosts together, so that a burst of pages never displaces a heartbeat from a socket's buffer. */
const PAGES_PER_PERIOD = 32;
/** The pages are repeated one at a time, in case one was lost. */
const REPEAT_PERIOD_MS = 1000;

const noBytes = new Uint8Array(0);

function withPages(known: Pages, changed: readonly ConnectionPage[]): Pages {
  const pages = new Map(known);
  for (const { page, bytes } of changed) {
    if (bytes.length > 0) pages.set(page, bytes);
    else pages.delete(page);
  }
  return pages;
}

export function recordOwnPages({ s: { lists } }: Draft, changed: readonly ConnectionPage[]): void {
  lists.own = withPages(lists.own, changed);
  lists.queue = [...new Set([...changed.map(({ page }) => page), ...lists.queue])];
}

function queueRepeat({ s: { lists }, now }: Draft): void {
  if (lists.own.size === 0 || now < lists.repeated.at + REPEAT_PERIOD_MS) return;
  const all = [...lists.own.keys()];
  const page = all[(all.indexOf(lists.repeated.page) + 1) % all.length] ?? 0;
  lists.repeated = { page, at: now };
  lists.queue = [page];
}

/** Call once per heartbeat period. Nothing is sent during a convergence, which must not be delayed. */
export function sendConnectionList(draft: Draft): void {
  const { lists, standing, policies } = draft.s;
  const { view } = standing;
  if (!view || !policies.active || !hasConverged(standing) || view.members.length === 1) return;
  // A new member has no pages, and the others have discarded those of a host that they took for lost.
  if (lists.queuedFor !== epochText(view.epoch))
    lists.queue = [...new Set([...lists.queue, ...lists.own.keys()])];
  lists.queuedFor = epochText(view.epoch);
  if (lists.queue.length === 0) queueRepeat(draft);
  const due = lists.queue.slice(0, Math.ceil(PAGES_PER_PERIOD / view.members.length));
  lists.queue = lists.queue.slice(due.length);
  sendPages(
    draft,
    policies.active.policy.cluster,
    due.map((page) => ({ kind: "connection-list", page, bytes: lists.own.get(page) ?? noBytes })),
  );
}

export function receiveConnectionList({ s }: Draft, message: ConnectionList): void {
  const node = s.others.peers.get(memberKey(message))?.beat.node;
  if (node === undefined) return;
  const { incarnation } = message;
  const known = s.lists.others.get(node);
  // A new agent numbers its pages from the start.
  const pages = withPages(known?.incarnation === incarnation ? known.pages : new Map(), [message]);
  s.lists.others = new Map(s.lists.others).set(node, { incarnation, pages });
}

/** Waits until the kernel resets the lost connections, because a client answers only one unexpected packet in half a second. */
export function promptLostClients({ s, now, effects }: Draft): void {
  const { lists, holdings, standing } = s;
  if (holdings.spared === null || !hasConverged(standing) || !isSettled(s)) return;
  const handled = lists.lost;
  const lost = holdings.lost.filter((node) => !handled.includes(node));
  lists.lost = holdings.lost;
  if (lost.length === 0) return;
  const pages = lost.flatMap((node) => [...(lists.others.get(node)?.pages.values() ?? [])]);
  // If most hosts vanish at once, this one is more likely to be cut off, and the others still serve their clients. Their roll calls
  // may end at different times, so every silent host counts.
  const heard = livePeers(s, now).map(({ beat }) => beat.node);
  const vanished = [...holdings.holders].flatMap(([node, { hasLeft }]) =>
    hasLeft || heard.includes(node) || handled.includes(node) ? [] : [node],
  );
  const isMinority = vanished.length > (standing.view?.members.length ?? 0);
  const discarded = isMinority ? [...lost, ...vanished] : lost;
  lists.others = new Map([...lists.others].filter(([node]) => !discarded.includes(node)));
  if (pages.length > 0 && !isMinority) effects.push({ kind: "promptClients", pages });
}
