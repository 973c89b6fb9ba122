/** Measures pairs in turns, and turns their samples into result rows. */
import type { Limit, Row, Statistic } from "@bulkhead/testkit/results/rows";
import { type BenchPair, baselinePair, type Disruption, outageMs } from "./pairs.ts";

export interface BenchContext {
  rounds: number;
  hasQueue: boolean;
  log(text: string): void;
}

export interface MscsBenchmark {
  name: string;
  title: string;
  run(context: BenchContext): Promise<Row[]>;
}

/** Alternates between the pairs, so that background load affects both equally. Returns the outages in seconds. */
export async function measureAlternating(
  pairs: readonly BenchPair[],
  { rounds, log }: BenchContext,
  disruption: Disruption,
): Promise<number[][]> {
  const outages: number[][] = pairs.map(() => []);
  for (let round = 1; round <= rounds; round += 1) {
    for (const [index, pair] of pairs.entries()) {
      await pair.restore();
      const [coordinator, before] = [await pair.coordinator(), await pair.owner()];
      const seconds = (await outageMs(pair, disruption)) / 1000;
      outages[index]?.push(seconds);
      const where = coordinator === null ? "" : `, owner is ${coordinator === before ? "" : "not "}the DC`;
      log(`round ${round}, ${pair.name}${where}: ${seconds.toFixed(2)} s`);
    }
  }
  return outages;
}

interface RowLabel {
  figure: string;
  what: string;
  note: string;
  baseline?: string;
}

type RowCriteria = Pick<Row, "statistic" | "judged" | "goal" | "bound">;

/** Absolute times depend on the machine, so they have a goal but no limit. */
export const median = (goal: Limit): RowCriteria => ({
  statistic: "median",
  judged: "ours",
  goal,
  bound: null,
});
/** The ratio to the baseline pair in the same rounds, which holds on slow and fast machines alike. */
export const ratio = (
  { goal, limit }: { goal: number; limit: number },
  statistic: Statistic = "median",
): RowCriteria => ({
  statistic,
  judged: "ratio",
  goal: { atMost: goal },
  bound: { atMost: limit },
});

export function rowOf(
  { baseline = baselinePair.name, ...label }: RowLabel,
  samples: number[][],
  judged: RowCriteria,
): Row {
  const [ours = [], against] = samples;
  return {
    ...label,
    ...judged,
    unit: "s",
    ours,
    against: against === undefined ? null : { name: baseline, values: against },
  };
}
