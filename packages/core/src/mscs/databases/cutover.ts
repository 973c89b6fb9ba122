/** Decides whether a pair that follows a source may start to take writes, and on which node. */
import type { FindingMessage } from "../../fixes/finding.ts";
import { defineMessages, formatList } from "../../fleet/index.ts";
import { utcSecond } from "../../format/format.ts";
import type { SourceFacts } from "./messages.ts";
import { type NodeComparison, refuseDifferences, refuseUnchecked } from "./move-in/verdict.ts";

export type Follower = SourceFacts & { node: string };

export const isSourceWritable = (followers: readonly Follower[]): boolean =>
  followers.some(({ hosts }) => hosts.some(({ state }) => state === "writable"));

const lost =
  "If the source is lost for good, make sure that it cannot start again, and declare it lost with --source-lost.";

const lastCommit = ({ lastCommitAt }: Follower): string =>
  lastCommitAt === null ? "" : ` Its last commit is from ${utcSecond(lastCommitAt)}.`;

const say = defineMessages({
  "no-follower": () => ({
    message: "Neither node has a running copy of the source.",
    fix: "Wait until the copy is complete. bulkhead problems shows what keeps it from finishing.",
  }),
  "source-writable": (hosts: string[]) => ({
    message: `The source on ${formatList(hosts)} still takes writes.`,
    fix: "Once you are ready to move its clients, stop PostgreSQL there, and keep it from starting again.",
  }),
  "source-listening": (hosts: string[]) => ({
    message: `A server still answers on ${formatList(hosts)}, and could become the source's primary.`,
    fix: `If nothing else needs that server, stop PostgreSQL there. ${lost}`,
  }),
  "source-silent": (hosts: string[], best: Follower) => ({
    message: `${formatList(hosts)} cannot be reached, so the source may still take writes.${best.hasShutdown ? ` ${best.node} has all its WAL up to a clean shutdown.` : ""}`,
    fix: `Restore the network. ${lost}`,
  }),
  "wal-missing": (best: Follower) => ({
    message: `${best.node} has not received a clean shutdown of the source, so it may lack commits.${lastCommit(best)}`,
    fix: `Start the source. Once the pair has caught up, stop the source cleanly. ${lost}`,
  }),
  "node-missing": (nodes: string[]) => ({
    message: `${formatList(nodes)} is not following, so the database would have no replica. If an earlier cutover has promoted it, it may also have newer commits.`,
    fix: `Wait until both nodes follow the source. ${lost}`,
  }),
});

/** `nodes` are both nodes, the preferred one first. Declaring the source lost overrides everything but a source that is seen to be writable. */
export function judgeCutover(
  followers: readonly Follower[],
  { nodes, isSourceLost }: { nodes: readonly string[]; isSourceLost: boolean },
): { follower: Follower } | { objection: FindingMessage } {
  const [best] = followers.toSorted(
    (a, b) => b.position - a.position || nodes.indexOf(a.node) - nodes.indexOf(b.node),
  );
  if (best === undefined) return { objection: say("no-follower") };
  const hostsThat = (among: readonly Follower[], wanted: string): string[] => [
    ...new Set(
      among.flatMap(({ hosts }) => hosts.filter(({ state }) => state === wanted)).map(({ host }) => host),
    ),
  ];
  const writable = hostsThat(followers, "writable");
  if (writable.length > 0) return { objection: say("source-writable", writable) };
  if (isSourceLost) return { follower: best };
  const [listening, silent] = [hostsThat(followers, "listening"), hostsThat(followers, "silent")];
  if (listening.length > 0) return { objection: say("source-listening", listening) };
  if (silent.length > 0) return { objection: say("source-silent", silent, best) };
  if (!best.hasShutdown) return { objection: say("wal-missing", best) };
  const missing = nodes.filter((name) => !followers.some(({ node }) => node === name));
  return missing.length > 0 ? { objection: say("node-missing", missing) } : { follower: best };
}

interface Compared {
  /** The service's ID. */
  id: string;
  nodes: readonly string[];
  isSourceLost: boolean;
  comparisons: readonly NodeComparison[];
}

/** Differences come first, so that an admin learns of them before stopping the source. They don't hold up the recovery from a disaster. */
export function judgeComparedCutover(
  followers: readonly Follower[],
  { id, comparisons, ...request }: Compared,
): ReturnType<typeof judgeCutover> {
  const isDisaster = request.isSourceLost && !followers.some(({ hasShutdown }) => hasShutdown);
  const difference = isDisaster ? null : refuseDifferences(id, comparisons);
  if (difference) return { objection: difference };
  const verdict = judgeCutover(followers, request);
  const unchecked = "objection" in verdict || request.isSourceLost ? null : refuseUnchecked(comparisons);
  return unchecked ? { objection: unchecked } : verdict;
}
