/** The cases in which commits need not resume while the faults last (docs/guides/replicated-postgresql.md#what-you-can-rely-on). */
import { outputOf, until } from "../system.ts";
import { type Harm, pairNodes, peerOf } from "./faults.ts";

/** The healthy nodes that reach the witness or their peer. */
export function candidates(harms: readonly Harm[]): string[] {
  const has = (kind: "lost" | "sick" | "withoutWitness", node: string): boolean =>
    harms.some((harm) => harm[kind]?.includes(node));
  const isSplit =
    harms.some((harm) => harm.isSplit) || new Set(harms.flatMap(({ link }) => link ?? [])).size > 1;
  const reachesPeer = (node: string): boolean => !isSplit && !has("lost", peerOf(node));
  return pairNodes.filter(
    (node) => !has("lost", node) && !has("sick", node) && (reachesPeer(node) || !has("withoutWitness", node)),
  );
}

async function eventsOn(node: string, [from, to]: readonly [number, number]): Promise<string> {
  const period = [`--since=@${from / 1000}`, `--until=@${to / 1000}`];
  return until(`the journal of ${node}`, () =>
    outputOf(node, ["journalctl", "-qo", "cat", "-t", "replicated-postgresql(sql.db)", ...period]),
  );
}

/**
 * Whether the only candidate cannot know that it has every commit, because the other node was allowed to continue without it in this
 * period. It reads both journals, so it needs the machines back.
 */
export async function wasLeftBehind(node: string, period: readonly [number, number]): Promise<boolean> {
  const [own, other] = [await eventsOn(node, period), await eventsOn(peerOf(node), period)];
  const last = own
    .match(/^(standing: \w+|agreed on a term|gave up its grant|claimed the witness's term: closed)/gm)
    ?.at(-1);
  if (last === undefined) return /^standing: sole|term: won$/m.test(other);
  return !["standing: sole", "standing: shared", "agreed on a term"].includes(last);
}
