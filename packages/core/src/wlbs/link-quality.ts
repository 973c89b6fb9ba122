/** Decides from bursts of echo requests whether this host's own link loses packets (docs/internals/front-internals.md). */
import { backoffMs } from "../fleet/index.ts";
import type { MemberView, WlbsStatus } from "./report.ts";

export const echoCount = 100;

/** The requests that one machine has answered, numbered from 0. */
export type Echoes = readonly number[];

export interface LinkQuality {
  loss: NonNullable<WlbsStatus["linkLoss"]> | null;
  /** The number of consecutive tests in which every peer was lossy. */
  lossyTests: number;
  /** When the link was last found to be at fault, and how long it must be clean after that. */
  faultyAt: number;
  holdMs: number;
}

const testsToConfirm = 3;
const holdLimitsMs = { min: 30_000, max: 600_000 };

export const cleanLink: LinkQuality = {
  loss: null,
  lossyTests: 0,
  faultyAt: Number.NEGATIVE_INFINITY,
  holdMs: 0,
};

/** It counts gaps, because a pause or an outage loses many requests in a row. This many take about 4 % of loss in each direction. */
export function isLossy(echoes: Echoes): boolean {
  const answered = new Set(echoes);
  return [...answered].filter((number) => number > 0 && !answered.has(number - 1)).length >= 8;
}

/** A machine that answers nothing is down, filtered or too old, and says nothing about the link. */
const answering = (all: readonly Echoes[]): Echoes[] => all.filter(({ length }) => length > 0);

function areAllLossy(all: readonly Echoes[]): boolean {
  return answering(all).length > 0 && answering(all).every(isLossy);
}

/** The peer whose heartbeats are lost most, and two that can show that this host is not to blame. */
export function peersToTest(peers: readonly MemberView[]): MemberView[] {
  const sorted = peers.toSorted((a, b) => a.lostPercent - b.lostPercent);
  return sorted.filter((_, rank) => rank < 2 || rank === sorted.length - 1);
}

/** Whether this test confirms a loss. Other machines on the link then show which end is at fault. */
export function confirmsLoss({ lossyTests, loss }: LinkQuality, peers: readonly Echoes[]): boolean {
  return areAllLossy(peers) && (loss !== null || lossyTests + 1 >= testsToConfirm);
}

export function nextLinkQuality(
  before: LinkQuality,
  { peers, others }: Record<"peers" | "others", Echoes[]>,
  now: number,
): LinkQuality {
  const lossyTests = areAllLossy(peers) ? before.lossyTests + 1 : 0;
  const isHeld = now - before.faultyAt < before.holdMs;
  const recovering = isHeld ? ({ place: "recovering", percent: 0 } as const) : null;
  if (!confirmsLoss(before, peers)) return { ...before, lossyTests, loss: recovering };
  const percent = Math.round(100 * (1 - Math.max(...peers.map(({ length }) => length)) / echoCount));
  const all = [...peers, ...others];
  if (answering(all).length < 2 || !areAllLossy(all))
    return { ...before, lossyTests, loss: recovering ?? { place: "path", percent } };
  // A link that fails only under load would otherwise get and lose its clients twice a minute.
  const isRelapse = now - before.faultyAt < before.holdMs + holdLimitsMs.max;
  const holdMs = isHeld
    ? before.holdMs
    : isRelapse
      ? backoffMs(1, { firstMs: before.holdMs, maxMs: holdLimitsMs.max })
      : holdLimitsMs.min;
  return { lossyTests, loss: { place: "own", percent }, faultyAt: now, holdMs };
}

/** The host leaves its clients to healthier ones. */
export function hasBadLink(loss: LinkQuality["loss"] | undefined): boolean {
  return loss?.place === "own" || loss?.place === "recovering";
}
