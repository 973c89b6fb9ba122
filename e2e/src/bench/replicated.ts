/** Compares replicated PostgreSQL with Patroni, both synchronous. Needs a lab that was started with `--pairs replicated-and-by-hand`. */

import type { Row } from "@bulkhead/testkit/results/rows";
import { deploy, steadyTraffic, withoutFencing } from "../fleet.ts";
import { withPgbench } from "../planned/clients.ts";
import { outputOf } from "../system.ts";
import { restRows } from "./at-rest.ts";
import { type BenchContext, type MscsBenchmark, measureAlternating, ratio, rowOf } from "./measure.ts";
import { type BenchPair, ourReplicated, plannedMove } from "./pairs.ts";
import { awaitSynchronous, patroniAddress, setUpPatroni, tightestPatroni } from "./patroni.ts";

const figure = "replicated";

/** The longest wait of a client of PgBouncer in one move, in seconds. */
async function pauseSeconds(): Promise<number> {
  await ourReplicated.restore();
  const owner = await ourReplicated.owner();
  const to = ourReplicated.nodes.find((node) => node !== owner) ?? "";
  const { errors, longestMs } = await withPgbench(() => ourReplicated.move(to));
  if (errors.length > 0) throw new Error(errors.join("\n"));
  return longestMs / 1000;
}

/** From the request of a move until the former primary is a synchronous replica, in seconds. Bulkhead's command waits for that. */
async function protectedAgainSeconds(pair: BenchPair): Promise<number> {
  await pair.restore();
  const owner = await pair.owner();
  const startedAt = performance.now();
  await pair.move(pair.nodes.find((node) => node !== owner) ?? "");
  if (pair === tightestPatroni) await awaitSynchronous();
  return (performance.now() - startedAt) / 1000;
}

async function protectedAgainRow({ rounds, log }: BenchContext): Promise<Row> {
  const [ours, theirs]: [number[], number[]] = [[], []];
  for (let round = 1; round <= rounds; round += 1) {
    ours.push(await protectedAgainSeconds(ourReplicated));
    theirs.push(await protectedAgainSeconds(tightestPatroni));
    log(
      `round ${round}: protected after ${ours.at(-1)?.toFixed(1)} s, Patroni ${theirs.at(-1)?.toFixed(1)} s`,
    );
  }
  const label = { figure, what: "switchover, until protected", note: "", baseline: tightestPatroni.name };
  return rowOf(label, [ours, theirs], ratio({ goal: 1, limit: 2 }));
}

/** Every move has one kind of client, as Patroni's has. */
async function switchoverRows(context: BenchContext): Promise<Row[]> {
  const [ours = [], theirs = []] = await measureAlternating(
    [ourReplicated, tightestPatroni],
    context,
    plannedMove,
  );
  const pauses: number[] = [];
  for (let round = 1; round <= context.rounds; round += 1) {
    pauses.push(await pauseSeconds());
    context.log(`round ${round}: a pause of ${pauses.at(-1)?.toFixed(2)} s`);
  }
  const label = { figure, what: "switchover", note: "", baseline: tightestPatroni.name };
  return [
    rowOf(label, [ours, theirs], ratio({ goal: 0.4, limit: 1 })),
    rowOf({ ...label, what: "pause of PgBouncer" }, [pauses, theirs], ratio({ goal: 0.5, limit: 1 })),
    rowOf(
      { ...label, what: "pause of PgBouncer, p99" },
      [pauses, theirs],
      ratio({ goal: 0.7, limit: 1.2 }, "p99"),
    ),
  ];
}

/** Each client updates its own row, so the table doesn't grow and no client waits for another. */
const transaction = `INSERT INTO visits VALUES ('bench-' || :client_id, 1)
  ON CONFLICT (host) DO UPDATE SET count = visits.count + 1;`;

async function commitsPerSecond(address: string): Promise<number> {
  const options = ["--no-vacuum", "--client=4", "--time=2", "--file=-", "-h", address, "-U", "shop", "shop"];
  const output = await outputOf("client", ["pgbench", ...options], transaction);
  const [, rate] = /^tps = ([\d.]+)/m.exec(output) ?? [];
  if (rate === undefined) throw new Error(`pgbench reported no rate: ${output}`);
  return Number(rate);
}

async function commitRow({ rounds, log }: BenchContext): Promise<Row> {
  await ourReplicated.restore();
  await tightestPatroni.restore();
  const [ours, theirs]: [number[], number[]] = [[], []];
  const [own, other] = [ourReplicated.service.address, await patroniAddress()];
  // The first commits also create WAL segments and fill caches.
  for (const address of [own, other]) await commitsPerSecond(address);
  for (let round = 1; round <= rounds; round += 1) {
    // In this order, a machine that speeds up or slows down favors neither.
    const first = await commitsPerSecond(own);
    theirs.push(((await commitsPerSecond(other)) + (await commitsPerSecond(other))) / 2);
    ours.push((first + (await commitsPerSecond(own))) / 2);
    log(
      `round ${round}: ${ours.at(-1)?.toFixed(0)} commits per second, Patroni ${theirs.at(-1)?.toFixed(0)}`,
    );
  }
  const label = {
    figure,
    what: "commits per second",
    note: "pgbench, 4 clients",
    baseline: tightestPatroni.name,
  };
  const criteria = {
    statistic: "median",
    judged: "ratio",
    goal: { atLeast: 0.97 },
    bound: { atLeast: 0.8 },
  } as const;
  return { ...rowOf(label, [ours, theirs], criteria), unit: "/s" };
}

export const replicated: MscsBenchmark = {
  name: figure,
  title: "replicated PostgreSQL against Patroni: commits per second and switchover",
  async run(context) {
    // The web application would load only Bulkhead's database.
    await steadyTraffic("stop");
    await setUpPatroni();
    return [await commitRow(context), ...(await switchoverRows(context)), await protectedAgainRow(context)];
  },
};

export const replicatedRest: MscsBenchmark = {
  name: "replicated-rest",
  title: "an idle replicated pair without a fence device against Patroni: CPU time, processes and memory",
  async run(context) {
    await steadyTraffic("stop");
    await setUpPatroni();
    await deploy(withoutFencing);
    const goals = { cpu: { atMost: 2.7 }, processes: { atMost: 9.1 } };
    return restRows(context, { figure: "replicated-rest", baseline: tightestPatroni, goals });
  },
};
