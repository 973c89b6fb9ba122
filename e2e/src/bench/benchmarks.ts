/** The benchmarks of `npm run bench:mscs` (docs/internals/benchmarks.md). Unless noted, results are seconds of outage as seen by a client. */
import { steadyTraffic } from "../fleet.ts";
import { bulkhead } from "../system.ts";
import { agentCost } from "./agent-cost.ts";
import { compareAtRest, restRows } from "./at-rest.ts";
import { withFrequentChecks } from "./baseline-pair.ts";
import { type MscsBenchmark, measureAlternating, median, ratio, rowOf } from "./measure.ts";
import { baselinePair, killed, ourQueue, ourSql, plannedMove, powerLoss } from "./pairs.ts";
import { tracking } from "./tracking.ts";

const power: MscsBenchmark = {
  name: "power",
  title: "time from a power cut on the owner until PostgreSQL responds on the peer",
  async run(context) {
    const label = {
      figure: "power",
      what: "owner loses power",
      note: "token 1000 ms, witness and fencing",
    };
    const samples = await measureAlternating([ourSql, baselinePair], context, powerLoss);
    return [
      rowOf(label, samples, ratio({ goal: 0.35, limit: 0.6 })),
      rowOf(label, samples, ratio({ goal: 0.5, limit: 0.75 }, "max")),
    ];
  },
};

const application: MscsBenchmark = {
  name: "application",
  title: "time from killing PostgreSQL until it responds again on the same node",
  async run(context) {
    const samples = await measureAlternating([ourSql, baselinePair], context, killed("postgres", 5432));
    const label = {
      figure: "application",
      what: "PostgreSQL killed",
      note: "baseline: the resource agent's recommended check, every 30 s",
    };
    const rows = [rowOf(label, samples, ratio({ goal: 0.1, limit: 0.2 }))];
    if (!context.hasQueue) return rows;
    const broker = await measureAlternating([ourQueue], context, killed("mosquitto", 1883));
    return [...rows, rowOf({ ...label, what: "message broker killed" }, broker, median({ atMost: 1.5 }))];
  },
};

const move: MscsBenchmark = {
  name: "move",
  title: "time from a planned move until the service responds on the peer",
  async run(context) {
    const label = { figure: "move", what: "planned move, disk + address + PostgreSQL", note: "" };
    const samples = await measureAlternating([ourSql, baselinePair], context, plannedMove);
    const rows = [rowOf(label, samples, ratio({ goal: 0.4, limit: 0.7 }))];
    if (!context.hasQueue) return rows;
    const light = await measureAlternating([ourQueue], context, plannedMove);
    return [
      ...rows,
      rowOf({ ...label, what: "planned move, disk + address + broker" }, light, median({ atMost: 1 })),
    ];
  },
};

const cost: MscsBenchmark = {
  name: "agent-cost",
  title: "memory and CPU usage of an idle agent",
  run: ({ log }) => agentCost(log),
};

const rest: MscsBenchmark = {
  name: "rest",
  title: "CPU time and memory of both nodes of an idle pair, with every process on them",
  async run(context) {
    await steadyTraffic("stop");
    // The baseline has only the database's group.
    if (context.hasQueue) await setQueue("offline", "--yes");
    const rows = await restRows(context, {
      figure: "rest",
      baseline: baselinePair,
      goals: { cpu: { atMost: 2.8 } },
    });
    const baseline = { ...baselinePair, name: "pcs at Bulkhead's intervals" };
    const frequent = await withFrequentChecks(() =>
      compareAtRest(context, { figure: "rest-frequent", baseline, goals: {} }),
    );
    if (context.hasQueue) await setQueue("online");
    await steadyTraffic("start");
    return [...rows, ...frequent];
  },
};

async function setQueue(state: "online" | "offline", ...options: string[]): Promise<void> {
  const { code, stdout, stderr } = await bulkhead("mscs", state, "data:queue", ...options);
  if (code !== 0) throw new Error(`Cannot set the broker's group ${state}: ${stderr || stdout}`);
}

const trackingDelay: MscsBenchmark = {
  name: "tracking",
  title: "time from a change in Pacemaker until the console shows it",
  run: ({ rounds, log }) => tracking(rounds, log),
};

/** They need a lab that was started with `--pairs by-hand`. */
export const sharedDiskBenchmarks: readonly MscsBenchmark[] = [
  power,
  application,
  move,
  cost,
  trackingDelay,
  // Last, because it changes the timers.
  rest,
];
