/** Tracks the progress of a drain on each host and waits for it to finish. Shared by the API and the CLI. */

import { setTimeout as pause } from "node:timers/promises";
import { parseRuleTarget, rulesOf, workersOf } from "@bulkhead/core/fields";
import type { WlbsHostSnapshot, WlbsSnapshot } from "./snapshot.ts";

const pollIntervalMs = 1_000;
/** Hosts don't report when a rule has drained, so it must stay idle this long to cover pending handshakes. */
const quietMs = 2_000;
/** Stop waiting for a host that is silent this long. It may be powered off or unreachable. */
const silenceLimitMs = 60_000;

export interface Drain {
  nodes: readonly string[];
  /** The names of port rules and workers, or null for the whole host. */
  rules: readonly string[] | null;
}

export interface DrainProgress {
  node: string;
  /** `ended`: the host accepts new connections again. `unknown`: no report since the command. */
  state: "drained" | "draining" | "ended" | "unknown";
  /** Open connections plus UDP clients that are not yet idle. */
  left: number;
  /** The host cannot count its connections, so there may be more. */
  isCountUnknown?: true;
}

/** Reports older than `since` predate the command and are ignored. */
export function drainProgress(cluster: WlbsSnapshot, drain: Drain, since: number): DrainProgress[] {
  return drain.nodes.map((node) => {
    const host = cluster.hosts.find((row) => row.node === node);
    const isKnown = host?.online && host.status !== null && (host.statusAt ?? 0) >= since;
    if (!host || !isKnown) return { node, state: "unknown", left: 0 };
    const row = drain.rules === null ? hostProgress(host) : rulesProgress(host, drain.rules);
    return {
      node,
      ...row,
      ...(row.state === "draining" && host.status?.isCountUnknown && { isCountUnknown: true }),
    };
  });
}

function hostProgress({ status }: WlbsHostSnapshot): Omit<DrainProgress, "node"> {
  if (status?.state === "stopped" || status?.state === "suspended") return { state: "drained", left: 0 };
  const clients = (status?.rules ?? []).reduce((sum, { keptClients = 0 }) => sum + keptClients, 0);
  const left = (status?.drain?.openConnections ?? status?.openConnections ?? 0) + clients;
  return { state: status?.state === "draining" ? "draining" : "ended", left };
}

function rulesProgress({ status }: WlbsHostSnapshot, names: readonly string[]): Omit<DrainProgress, "node"> {
  const rows = (status?.rules ?? []).filter(({ name }) => names.includes(name));
  const workers = (status?.workers ?? []).filter(({ name }) => names.includes(name));
  const left = rows.reduce((sum, row) => sum + row.openConnections + (row.keptClients ?? 0), 0);
  if (status?.state === "stopped" || status?.state === "suspended") return { state: "drained", left: 0 };
  if (status?.state !== "draining" && [...rows, ...workers].some(({ state }) => state === "enabled"))
    return { state: "ended", left };
  const isHandedOver =
    rows.every(({ ownedCount }) => ownedCount === 0) &&
    workers.every(({ phase }) => phase === "standby" || phase === "failed" || phase === "minority");
  return { state: isHandedOver && left === 0 && !status?.isCountUnknown ? "drained" : "draining", left };
}

/** Resolves a target to the names of rules and workers, the same way the hosts do. */
export function rulesForTarget(cluster: Pick<WlbsSnapshot, "rules" | "workers">, target: string): string[] {
  const parsed = parseRuleTarget(target);
  return parsed === null
    ? []
    : [...rulesOf(cluster.rules, parsed), ...workersOf(cluster, parsed)].map(({ name }) => name);
}

interface WaitOptions {
  /** Null waits indefinitely. */
  limitS: number | null;
  /** Called whenever the counts change. */
  onProgress?(rows: readonly DrainProgress[]): void;
}

/** Returns when all hosts are drained, the drain is canceled, a host goes silent, or the timeout expires. */
export async function waitUntilDrained(
  poll: () => Promise<{ at: number; cluster: WlbsSnapshot }>,
  drain: Drain,
  { limitS, onProgress }: WaitOptions,
): Promise<DrainProgress[]> {
  const start = Date.now();
  const { at: since } = await poll();
  let lastReported = "";
  let lastReportAt = Date.now();
  let quietSince: number | null = null;
  for (;;) {
    const { at, cluster } = await poll();
    const rows = drainProgress(cluster, drain, since);
    const text = JSON.stringify(rows);
    if (text !== lastReported && rows.some(({ state }) => state !== "unknown")) onProgress?.(rows);
    lastReported = text;
    const isDrained = rows.every(({ state }) => state === "drained");
    if (!isDrained) quietSince = null;
    else quietSince ??= at;
    const isQuiet = quietSince !== null && (drain.rules === null || at - quietSince >= quietMs);
    const isCanceled = rows.some(({ state }) => state === "ended");
    if (isQuiet || isCanceled) return rows;
    if (rows.every(({ state }) => state !== "unknown")) lastReportAt = Date.now();
    const isTimedOut = !isDrained && limitS !== null && Date.now() - start >= limitS * 1_000;
    if (isTimedOut || Date.now() - lastReportAt > silenceLimitMs) return rows;
    await pause(pollIntervalMs);
  }
}

/** The state of the whole drain. It is `drained` only if every host is. */
export function drainState(rows: readonly DrainProgress[]): DrainProgress["state"] {
  const worstFirst = ["ended", "unknown", "draining"] as const;
  return worstFirst.find((state) => rows.some((row) => row.state === state)) ?? "drained";
}
