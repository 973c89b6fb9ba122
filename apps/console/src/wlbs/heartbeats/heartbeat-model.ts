/**
 * Builds the heartbeat matrix, with receivers as rows and senders as columns and each partition's hosts kept
 * together, and summarizes its problems in as few messages as possible.
 */

import type { WlbsCluster } from "@bulkhead/api/conditions";
import { plural } from "@bulkhead/core/format";
import { formatList } from "../../actions/effect.ts";
import type { NameOf } from "../cluster-model.ts";

/** The loss rate that triggers a warning. The default tolerance can absorb more, but not for long. */
export const lossyPercent = 5;

/** `deaf`: the sender is running but nothing arrives. `unknown`: no report, or the sender is stopped. */
type LinkState = "self" | "heard" | "lossy" | "deaf" | "unknown";

type Cell = WlbsCluster["heartbeats"][number];

export interface HeartbeatLink extends Omit<Cell, "verdict"> {
  state: LinkState;
}

export interface HeartbeatMatrix {
  /** Host IDs in display order: by ID, or grouped by partition if `hasBlocks` is set. */
  order: number[];
  hasBlocks: boolean;
  /** The partitions, each sorted by host ID. A healthy cluster has one. */
  parts: number[][];
  /** The rows, in `order`. */
  rows: HeartbeatLink[][];
}

const key = ({ listener, speaker }: Pick<Cell, "listener" | "speaker">) => `${listener}<${speaker}`;

function linkState({ verdict, lostPercent }: Cell): LinkState {
  if (verdict === "heard") return (lostPercent ?? 0) >= lossyPercent ? "lossy" : "heard";
  return verdict === "unheard" ? "deaf" : "unknown";
}

/** Returns the cell for a receiver and sender. A missing report is unknown, never healthy. */
function linkBetween(cells: ReadonlyMap<string, Cell>, listener: number, speaker: number): HeartbeatLink {
  const cell = cells.get(key({ listener, speaker }));
  if (cell) {
    const { verdict: _verdict, ...facts } = cell;
    return { ...facts, state: linkState(cell) };
  }
  const nothing = { lastHeardMsAgo: null, lostPercent: null, jitterMs: null, probeHeard: null };
  return { listener, speaker, state: listener === speaker ? "self" : "unknown", ...nothing };
}

const isReceiving = (state: LinkState | undefined) => state === "heard" || state === "lossy";

/** Groups hosts that can reach each other directly or transitively. Hosts without reports are omitted. */
function findPartitions(rows: readonly HeartbeatLink[][]): number[][] {
  const reporting = rows.filter((row) => row.some(({ state }) => state !== "unknown" && state !== "self"));
  const left = new Set(reporting.map((row) => row[0]?.listener ?? 0));
  const mutual = new Map(
    reporting.map((row) => [
      row[0]?.listener ?? 0,
      row.filter(({ state }) => isReceiving(state)).map((h) => h.speaker),
    ]),
  );
  const parts: number[][] = [];
  for (const start of left) {
    const part = [start];
    left.delete(start);
    for (const id of part) {
      for (const next of mutual.get(id) ?? []) {
        if (left.has(next) && mutual.get(next)?.includes(id)) {
          left.delete(next);
          part.push(next);
        }
      }
    }
    parts.push(part.sort((a, b) => a - b));
  }
  return parts;
}

/** Builds a cluster's heartbeat matrix. */
export function heartbeatMatrix(cluster: Pick<WlbsCluster, "hosts" | "heartbeats">): HeartbeatMatrix {
  const cells = new Map(cluster.heartbeats.map((cell) => [key(cell), cell]));
  const ids = cluster.hosts.map(({ hostId }) => hostId).sort((a, b) => a - b);
  const parts = findPartitions(
    ids.map((listener) => ids.map((speaker) => linkBetween(cells, listener, speaker))),
  );
  const rank = (id: number) => {
    const part = parts.findIndex((each) => each.includes(id));
    return part < 0 ? parts.length : part;
  };
  // Don't reorder rows under the pointer for a single lost host, only for multi-host partitions.
  const hasBlocks = parts.filter((part) => part.length > 1).length > 1;
  const order = hasBlocks ? ids.toSorted((a, b) => rank(a) - rank(b) || a - b) : ids;
  const rows = order.map((listener) => order.map((speaker) => linkBetween(cells, listener, speaker)));
  return { order, hasBlocks, parts, rows };
}

export interface HeartbeatProblem {
  role: "bad" | "warn";
  text: string;
}

/** Summarizes heartbeat problems, so that a dead host or a partition produces just one message. */
export function heartbeatProblems(matrix: HeartbeatMatrix, nameOf: NameOf): HeartbeatProblem[] {
  const cells = matrix.rows.flat();
  const whole = partitionProblems(matrix, nameOf);
  const explained = new Set(whole.flatMap(({ pairs }) => pairs));
  const single = cells.filter((cell) => cell.state === "deaf" && !explained.has(key(cell)));
  return [
    ...whole.map(({ text }): HeartbeatProblem => ({ role: "bad", text })),
    ...linkProblems(single, cells, nameOf),
    ...lossProblems(cells, nameOf),
    ...frameProblems(cells, nameOf),
  ];
}

/** Finds isolated hosts and partitions, each of which explains many failed cells at once. */
function partitionProblems(matrix: HeartbeatMatrix, nameOf: NameOf): { text: string; pairs: string[] }[] {
  const cells = matrix.rows.flat();
  const unheard = matrix.order.flatMap((id) => {
    const receivers = cells.filter(
      (cell) => cell.speaker === id && cell.state !== "unknown" && cell.state !== "self",
    );
    const deaf = receivers.filter(({ state }) => state === "deaf");
    if (receivers.length === 0 || deaf.length < receivers.length) return [];
    const alone = matrix.parts.some((part) => part.length === 1 && part[0] === id);
    const text =
      alone && matrix.order.length > 2
        ? `${nameOf(id)} is isolated. It is running, but no other host receives its heartbeats.`
        : `No other host receives heartbeats from ${nameOf(id)}.`;
    return [{ id, text, pairs: deaf.map(key) }];
  });
  const gone = new Set(unheard.map(({ id }) => id));
  const parts = matrix.parts
    .map((part) => part.filter((id) => !gone.has(id)))
    .filter((part) => part.length > 0);
  const own = cells.filter(({ listener, state }) => gone.has(listener) && state === "deaf").map(key);
  const lone = unheard.map(({ text, pairs }) => ({ text, pairs: [...pairs, ...own] }));
  if (parts.length < 2) return lone;
  const partOf = (id: number) => parts.findIndex((part) => part.includes(id));
  const across = cells.filter(
    ({ listener, speaker, state }) => state === "deaf" && partOf(listener) !== partOf(speaker),
  );
  const text = `The cluster is split into ${plural(parts.length, "partition")} that cannot reach each other: ${parts.map((part) => formatList(part.map(nameOf))).join(" | ")}.`;
  return [{ text, pairs: across.map(key) }, ...lone];
}

function linkProblems(
  single: readonly HeartbeatLink[],
  cells: readonly HeartbeatLink[],
  nameOf: NameOf,
): HeartbeatProblem[] {
  const deaf = new Set(single.map(key));
  return single.flatMap(({ listener, speaker }): HeartbeatProblem[] => {
    const back = { listener: speaker, speaker: listener };
    if (deaf.has(key(back)))
      return listener < speaker
        ? [
            {
              role: "bad",
              text: `${nameOf(listener)} and ${nameOf(speaker)} do not receive each other's heartbeats.`,
            },
          ]
        : [];
    const other = cells.find((cell) => key(cell) === key(back));
    const oneWay = isReceiving(other?.state) ? ", although the other direction works" : "";
    return [
      { role: "bad", text: `${nameOf(listener)} receives no heartbeats from ${nameOf(speaker)}${oneWay}.` },
    ];
  });
}

function lossProblems(cells: readonly HeartbeatLink[], nameOf: NameOf): HeartbeatProblem[] {
  const lossy = cells.filter(({ state }) => state === "lossy");
  const worst = lossy.toSorted((a, b) => (b.lostPercent ?? 0) - (a.lostPercent ?? 0))[0];
  if (!worst) return [];
  const most = `${nameOf(worst.listener)} is missing ${lossText(worst)} of the heartbeats from ${nameOf(worst.speaker)}`;
  const rest =
    lossy.length > 1
      ? `, and ${plural(lossy.length - 1, "other link is", "other links are")} losing more than ${lossyPercent} %`
      : "";
  return [{ role: "warn", text: `${most}${rest}.` }];
}

/** For example, "12 %" or "0.4 %". */
export function lossText({ lostPercent }: Pick<HeartbeatLink, "lostPercent">): string {
  if (lostPercent === null) return "–";
  return `${lostPercent > 0 && lostPercent < 10 ? lostPercent.toFixed(1) : Math.round(lostPercent)} %`;
}

/** Finds hosts that get heartbeats but not frames to the cluster MAC. They look healthy but lose clients. */
function frameProblems(cells: readonly HeartbeatLink[], nameOf: NameOf): HeartbeatProblem[] {
  const missed = Map.groupBy(
    cells.filter(({ probeHeard }) => probeHeard === false),
    ({ listener }) => listener,
  );
  return [...missed].map(([listener, from]) => ({
    role: "bad",
    text: `Frames to the cluster MAC do not reach ${nameOf(listener)} (sent by ${formatList(from.map(({ speaker }) => nameOf(speaker)))}).`,
  }));
}

export type Timing = "on time" | "irregular" | "very irregular";

/** Jitter up to this is caused by the receiver: an idle host leaves heartbeats unread for half a period. */
export const idleJitterMs = (periodMs: number) => periodMs / 2;

/** Classifies a link's jitter, the mean deviation of its heartbeats from the period. */
export function classifyJitter(jitterMs: number | null, periodMs: number): Timing {
  const allowed = idleJitterMs(periodMs);
  if (jitterMs === null || jitterMs <= allowed) return "on time";
  return jitterMs <= 2 * allowed ? "irregular" : "very irregular";
}

/** For example, "on time" or "irregular, ±72 ms". */
export function timingText(jitterMs: number | null, periodMs: number): string {
  const timing = classifyJitter(jitterMs, periodMs);
  return timing === "on time" ? timing : `${timing}, ±${Math.round(jitterMs ?? 0)} ms`;
}

/** Returns a host's worst loss and jitter and newest heartbeat across peers, or null if none receives any. */
export function peerReception(cluster: Pick<WlbsCluster, "heartbeats">, hostId: number) {
  const receivers = cluster.heartbeats.filter(
    ({ speaker, verdict }) => speaker === hostId && verdict === "heard",
  );
  if (receivers.length === 0) return null;
  return {
    lostPercent: Math.max(...receivers.map(({ lostPercent }) => lostPercent ?? 0)),
    jitterMs: Math.max(...receivers.map(({ jitterMs }) => jitterMs ?? 0)),
    lastHeardMsAgo: Math.min(
      ...receivers.map(({ lastHeardMsAgo }) => lastHeardMsAgo ?? Number.POSITIVE_INFINITY),
    ),
  };
}
