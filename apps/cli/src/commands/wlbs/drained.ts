/** What is left of a drain on each host, and the wait for its end. */

import { setTimeout as pause } from "node:timers/promises";
import type { WlbsHostSnapshot, WlbsSnapshot } from "@bulkhead/api";
import { hasPort } from "@bulkhead/core/fields";
import type { Api } from "../../connect.ts";
import { pick } from "../../pick.ts";

/** Exit code of a drain that goes on when the time for the wait is over. */
export const notInTime = 3;

const everyMs = 1_000;
/** A rule has no end that its host would tell: nothing may be open for so long, handshakes under way included. */
const quietMs = 2_000;
/** A report that was on its way when the order came says that the host takes new connections. */
const settleMs = 3_000;
/** A host that was drained and is switched off says nothing any more, and neither does one that is cut off. */
const silentMs = 60_000;

export interface Drain {
  cluster: string;
  nodes: readonly string[];
  /** Names of port rules; null = the whole host. */
  rules: readonly string[] | null;
}

export interface Left {
  node: string;
  /** `ended`: it takes new connections again. `unknown`: it has not reported since the order. */
  state: "drained" | "draining" | "ended" | "unknown";
  /** Open connections, and UDP clients that are not idle yet. */
  left: number;
  /** The host cannot count its connections, so there may be more. */
  isCountUnknown?: true;
}

/** `since`: reports from before this moment do not know of the order. */
export function leftOf(cluster: WlbsSnapshot, drain: Drain, since: number): Left[] {
  return drain.nodes.map((node) => {
    const host = cluster.hosts.find((row) => row.node === node);
    const isKnown = host?.online && host.status !== null && (host.statusAt ?? 0) >= since;
    if (!host || !isKnown) return { node, state: "unknown", left: 0 };
    const row = drain.rules === null ? hostLeft(host) : rulesLeft(host, drain.rules);
    return {
      node,
      ...row,
      ...(row.state === "draining" && host.status?.isCountUnknown && { isCountUnknown: true }),
    };
  });
}

function hostLeft({ status }: WlbsHostSnapshot): Omit<Left, "node"> {
  if (status?.state === "stopped" || status?.state === "suspended") return { state: "drained", left: 0 };
  const clients = (status?.rules ?? []).reduce((sum, { keptClients = 0 }) => sum + keptClients, 0);
  const left = (status?.drain?.openConnections ?? status?.openConnections ?? 0) + clients;
  return { state: status?.state === "draining" ? "draining" : "ended", left };
}

function rulesLeft({ status }: WlbsHostSnapshot, names: readonly string[]): Omit<Left, "node"> {
  const rows = (status?.rules ?? []).filter(({ name }) => names.includes(name));
  const left = rows.reduce((sum, row) => sum + row.openConnections + (row.keptClients ?? 0), 0);
  if (status?.state === "stopped" || status?.state === "suspended") return { state: "drained", left: 0 };
  if (status?.state !== "draining" && rows.some(({ state }) => state === "enabled"))
    return { state: "ended", left };
  const isHandedOver = rows.every(({ ownedCount }) => ownedCount === 0);
  return { state: isHandedOver && left === 0 && !status?.isCountUnknown ? "drained" : "draining", left };
}

/** Names of the rules that a target means, as the hosts read it. */
export function rulesAt(cluster: Pick<WlbsSnapshot, "rules">, target: string): string[] {
  const [, vip = "", port] = /^(all|\[[^\]]+\]|[^:]+)(?::(\d+))?$/.exec(target.trim()) ?? [];
  const address = vip.replace(/^\[|\]$/g, "").toLowerCase();
  const isMeant = (rule: WlbsSnapshot["rules"][number]) =>
    (address === "all" || rule.vip === null || rule.vip === address) &&
    (port === undefined || hasPort(rule, Number(port)));
  return cluster.rules.filter(isMeant).map(({ name }) => name);
}

export interface Wait {
  /** Null = as long as it takes. */
  limitS: number | null;
  /** Called when the numbers have changed. */
  tell(rows: readonly Left[]): void;
}

/** How it stands at the end: all drained, or one that never will be, or the time is over. */
export async function awaitDrained(api: Api, drain: Drain, { limitS, tell }: Wait): Promise<Left[]> {
  const start = Date.now();
  const look = async () => {
    const fleet = await api.fleet.snapshot.query();
    return { at: fleet.at, cluster: pick(fleet, "wlbs", drain.cluster) };
  };
  const { at: since } = await look();
  let told = "";
  let heardAt = Date.now();
  let quietSince: number | null = null;
  for (;;) {
    const { at, cluster } = await look();
    const rows = leftOf(cluster, drain, since);
    const text = JSON.stringify(rows);
    if (text !== told && rows.some(({ state }) => state !== "unknown")) tell(rows);
    told = text;
    const isDrained = rows.every(({ state }) => state === "drained");
    if (!isDrained) quietSince = null;
    else quietSince ??= at;
    const isQuiet = quietSince !== null && (drain.rules === null || at - quietSince >= quietMs);
    const isEnded = rows.some(({ state }) => state === "ended") && at - since > settleMs;
    if (isQuiet || isEnded) return rows;
    if (rows.every(({ state }) => state !== "unknown")) heardAt = Date.now();
    const isOver = limitS !== null && Date.now() - start >= limitS * 1_000;
    if (isOver || Date.now() - heardAt > silentMs) return rows;
    await pause(everyMs);
  }
}

/** "web-1 9, web-2 drained". */
export function leftText(rows: readonly Left[]): string {
  const words = {
    drained: () => "drained",
    draining: (left: number) => `${left} open`,
    ended: () => "takes new connections again",
    unknown: () => "has not reported",
  };
  return rows
    .map(
      ({ node, state, left, isCountUnknown }) =>
        `${node}: ${isCountUnknown ? "cannot count its connections" : words[state](left)}`,
    )
    .join(", ");
}
