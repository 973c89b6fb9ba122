/** Compares the loss and the return of a busy primary with Patroni. Needs a lab that was started with `--pairs replicated-and-by-hand`. */
import { setTimeout as delay } from "node:timers/promises";
import { deploy, steadyTraffic, withoutFencing, withTiming } from "../fleet.ts";
import { outputOf, until } from "../system.ts";
import { type MscsBenchmark, ratio, rowOf } from "./measure.ts";
import { type BenchPair, ourReplicated, outageMs, powerLoss } from "./pairs.ts";
import { rebuildsRow, setUpPatroni, tightestPatroni } from "./patroni.ts";

const figure = "busy-host-loss";
const minWalBytes = 200 * 2 ** 20;
const unit = "bench-load";

const primaryOf = (pair: BenchPair): Promise<string> => until(`${pair.name} to have a primary`, pair.owner);
const sql = (node: string, statement: string): Promise<string> =>
  outputOf(node, ["psql", "-XqAt", "-U", "postgres", "-d", "shop", "-c", statement]);

async function createTables(pair: BenchPair): Promise<void> {
  const primary = await primaryOf(pair);
  await sql(primary, "GRANT CREATE ON SCHEMA public TO shop");
  await outputOf(primary, [
    "pgbench",
    "--initialize",
    "--quiet",
    "--scale=5",
    "--fillfactor=50",
    "-U",
    "shop",
    "shop",
  ]);
}

/** pgbench alone would take a minute to write this much. */
async function fillWal(primary: string): Promise<void> {
  const written = "SELECT pg_current_wal_lsn() - redo_lsn FROM pg_control_checkpoint()";
  await sql(primary, "CHECKPOINT");
  await until("enough WAL since the checkpoint", async () => {
    await sql(primary, "UPDATE pgbench_accounts SET filler = md5(random()::text) WHERE aid % 4 = 0");
    return Number(await sql(primary, written)) >= minWalBytes ? true : null;
  });
}

/** pgbench exits when it loses its connections, and is started again. */
async function startLoad({ service }: BenchPair): Promise<void> {
  const timeouts = "connect_timeout=2 tcp_user_timeout=3000 keepalives_idle=1 keepalives_interval=1";
  const connection = `host=${service.address} user=shop dbname=shop target_session_attrs=read-write ${timeouts}`;
  const loop = `for round in $(seq 200); do pgbench --no-vacuum --client=4 --time=300 '${connection}'; sleep 0.5; done`;
  await outputOf("client", ["systemd-run", "--quiet", "--collect", "--unit", unit, "sh", "-c", loop]);
}

/** The seconds without commits, and those from the lost host's power-on until it is a synchronous replica. */
async function measureRound(pair: BenchPair): Promise<{ outage: number; rejoin: number }> {
  await pair.restore();
  await fillWal(await primaryOf(pair));
  await startLoad(pair);
  await delay(3_000);
  let rejoin = 0;
  async function restore(): Promise<void> {
    const began = performance.now();
    await pair.restore();
    rejoin = (performance.now() - began) / 1000;
  }
  const outage = (await outageMs({ ...pair, restore }, powerLoss)) / 1000;
  await outputOf("client", ["systemctl", "stop", unit]);
  return { outage, rejoin };
}

/** Removes the kept data, which would fill the lab's disks. */
async function takeCopies(): Promise<number> {
  const script = "find /var/lib/postgresql -maxdepth 2 -name 'main.old-*' -print -exec rm -rf {} + | wc -l";
  const counts = await Promise.all(ourReplicated.nodes.map((node) => outputOf(node, ["sh", "-c", script])));
  return counts.reduce((sum, count) => sum + Number(count), 0);
}

export const busyHostLoss: MscsBenchmark = {
  name: figure,
  title: "replicated PostgreSQL against Patroni: a primary loses power under pgbench, and returns",
  async run({ rounds, log }) {
    await steadyTraffic("stop");
    await deploy((yaml) => withTiming(withoutFencing(yaml), "virtual"));
    await setUpPatroni();
    const series = [ourReplicated, tightestPatroni].map((pair) => ({
      pair,
      outages: [] as number[],
      rejoins: [] as number[],
    }));
    for (const { pair } of series) await createTables(pair);
    let copies = 0;
    for (let round = 1; round <= rounds; round += 1)
      for (const { pair, outages, rejoins } of series) {
        const { outage, rejoin } = await measureRound(pair);
        outages.push(outage);
        rejoins.push(rejoin);
        copies += await takeCopies();
        log(`round ${round}, ${pair.name}: ${outage.toFixed(2)} s, synchronous after ${rejoin.toFixed(2)} s`);
      }
    const label = {
      figure,
      note: "timing: virtual, 200 MB of WAL since the checkpoint",
      baseline: tightestPatroni.name,
    };
    const none = { statistic: "max", judged: "ours", goal: { atMost: 0 }, bound: { atMost: 0 } } as const;
    return [
      rowOf(
        { ...label, what: "commits resume" },
        series.map(({ outages }) => outages),
        ratio({ goal: 0.45, limit: 0.7 }),
      ),
      rowOf(
        { ...label, what: "synchronous again" },
        series.map(({ rejoins }) => rejoins),
        { statistic: "median", judged: "ratio", goal: { atMost: 1 }, bound: null },
      ),
      { ...rowOf({ ...label, what: "full copies" }, [[copies]], none), unit: "" },
      rebuildsRow(figure),
    ];
  },
};
