/** Decisions about a release as a whole: which hosts go back after a failure, and what it reports at the end. */
import { type Message, paragraph, verbatim } from "../fleet/index.ts";
import { sayRelease } from "./messages.ts";

interface StepOutcome {
  state: string;
  message: string | null;
}

export interface HostOutcome extends StepOutcome {
  node: string;
  /** The script may have run there. */
  isChanged: boolean;
  /** Null if no previous version is known. */
  fallback: string | null;
  /** It has the release's version. */
  isCurrent: boolean;
  undo: StepOutcome | null;
}

export interface ReleaseOutcome {
  cluster: string;
  /** Null if the release never got its turn. */
  version: string | null;
  isCatchUp: boolean;
  canceledBy: string | null;
  migration: StepOutcome;
  hosts: readonly HostOutcome[];
  /** Absent in a cluster without workers. */
  workers?: StepOutcome | undefined;
}

const hasSucceeded = ({ state }: StepOutcome): boolean => state === "done" || state === "skipped";

const stepsOf = ({ migration, hosts, workers }: ReleaseOutcome): StepOutcome[] => [
  migration,
  ...hosts,
  ...(workers ? [workers] : []),
];

/** Whether the release stops taking hosts. */
export function hasStopped({ canceledBy, migration, hosts }: ReleaseOutcome): boolean {
  const isGood = (step: StepOutcome): boolean =>
    hasSucceeded(step) || ["pending", "running"].includes(step.state);
  return canceledBy !== null || ![migration, ...hosts].every(isGood);
}

/**
 * The failed host comes first, because it is out of service, and then one that has `broken` since its return. A host that has caught up
 * has the cluster's version, and keeps it.
 */
export function hostsToUndo({ hosts, workers, isCatchUp }: ReleaseOutcome, broken?: string): HostOutcome[] {
  const rank = (host: HostOutcome): number => (!hasSucceeded(host) ? 0 : host.node === broken ? 1 : 2);
  if (hosts.every(hasSucceeded) && (!workers || hasSucceeded(workers))) return [];
  return hosts
    .filter((host) => host.isChanged && !(isCatchUp && hasSucceeded(host)))
    .toSorted((a, b) => rank(a) - rank(b));
}

/** The hosts that were skipped and lack the version. */
export function missedHosts({ hosts }: ReleaseOutcome): string[] {
  return hosts.flatMap(({ node, state, isCurrent }) => (state === "skipped" && !isCurrent ? node : []));
}

export function releaseSummary(outcome: ReleaseOutcome): Message {
  const { cluster, version, canceledBy, migration, hosts } = outcome;
  const nodes = (some: readonly HostOutcome[]): string[] => some.map(({ node }) => node);
  if (version !== null && stepsOf(outcome).every(hasSucceeded)) {
    const missed = missedHosts(outcome);
    return paragraph(
      sayRelease("released", cluster, version),
      missed.length > 0 && sayRelease("missed", missed),
    );
  }
  const failed = stepsOf(outcome).find(({ state }) => state === "failed" || state === "refused");
  const changed = hostsToUndo(outcome);
  const back = changed.filter(({ undo }) => undo?.state === "done");
  const oneWay = nodes(changed.filter(({ fallback }) => fallback === null));
  const untried = nodes(changed.filter(({ fallback, undo }) => fallback !== null && !undo?.message));
  return paragraph(
    canceledBy === null ? sayRelease("failed") : sayRelease("canceled", canceledBy),
    verbatim((failed ?? (migration.state === "canceled" ? migration : null))?.message),
    hosts.every(({ isChanged }) => !isChanged) && sayRelease("untouched"),
    ...[...Map.groupBy(back, ({ fallback }) => fallback ?? "")].map(([to, some]) =>
      sayRelease("undone", nodes(some), to),
    ),
    ...changed.map(({ node, undo }) =>
      undo?.message && undo.state !== "done" ? sayRelease("undo-failed", node, undo.message) : null,
    ),
    untried.length > 0 && sayRelease("not-undone", untried),
    oneWay.length > 0 && sayRelease("no-way-back", oneWay),
    migration.state === "done" && sayRelease("migration-stays"),
  );
}
