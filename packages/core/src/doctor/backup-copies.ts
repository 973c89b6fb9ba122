/** Decides which nodes keep the controller's backups, when a node needs a new one, and when their lack is a problem. */
import { createProblem, type Place, type Problem } from "../problems/index.ts";

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;

/** In the recommended site, that is every other machine. */
const holdersMax = 4;

const backupCopyLevel = 2;

/** A copy is renewed every day, so one renewal may fail. */
export const copyAgeMaxMs = 2 * dayMs;

/** An enrolled node on another machine than the controller's. */
export interface CopyHolder {
  node: string;
  /** Null while the node is offline. */
  agentLevel: number | null;
  /** Why the last attempt failed. */
  failure: string | null;
  /** The time of the newest backup that the node has reported. */
  newestAt: number | null;
}

/** `holders` are sorted by name, so that an admin knows where to look without a controller. A failing node doesn't fill a place. */
export function chooseHolders<Holder extends CopyHolder>(holders: readonly Holder[]): Holder[] {
  let places = holdersMax;
  return holders.filter(({ agentLevel, failure }) => {
    if (places === 0 || (agentLevel ?? 0) < backupCopyLevel) return false;
    if (failure === null) places -= 1;
    return true;
  });
}

/** `revision` changes with everything that an admin would miss after a restore. */
export interface SentCopy {
  at: number;
  revision: string;
}

const isSameDay = (a: number, b: number): boolean => Math.floor(a / dayMs) === Math.floor(b / dayMs);

/** `sent` is the last copy from this process, if the node still has it. */
export function isCopyDue(sent: SentCopy | null, now: SentCopy): boolean {
  return sent === null || sent.revision !== now.revision || !isSameDay(sent.at, now.at);
}

/**
 * A node keeps the last copy of each day. A copy from before the controller's start is never replaced, because this controller may have
 * been restored from an older one.
 */
export function replacedCopy(sent: SentCopy | null, now: number): number | null {
  return sent !== null && isSameDay(sent.at, now) ? sent.at : null;
}

export function newestCopyAt(holders: readonly CopyHolder[]): number | null {
  return holders.reduce((newest, { newestAt }) => Math.max(newest, newestAt ?? 0), 0) || null;
}

/** A fleet without another machine has only the doctor's risk. */
export function lacksCopy(holders: readonly CopyHolder[], now: number): boolean {
  return holders.length > 0 && now - (newestCopyAt(holders) ?? 0) > copyAgeMaxMs;
}

function obstacleOf({ node, agentLevel, failure }: CopyHolder): string {
  if (agentLevel === null) return `${node} is offline.`;
  if (agentLevel < backupCopyLevel) return `${node} needs a newer agent.`;
  return `${node}: ${failure ?? "The backup has not arrived yet."}`;
}

/** The first hour without a copy leaves time to connect the nodes, or to update their agents after an upgrade. */
export function copyProblems(
  place: Place,
  holders: readonly CopyHolder[],
  { lackingMs, cannotBackUp }: { lackingMs: number; cannotBackUp: boolean },
): Problem[] {
  if (lackingMs < hourMs) return [];
  return [
    createProblem("backup-not-copied", place, {
      key: "controller backup not copied",
      args: { cannotBackUp, obstacles: holders.slice(0, holdersMax).map(obstacleOf) },
    }),
  ];
}
