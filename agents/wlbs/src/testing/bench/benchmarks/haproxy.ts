/** Compares the same web servers behind a dedicated HAProxy host and directly behind a virtual IP. */

import type { Row } from "@bulkhead/testkit/results/rows";
import { buildHaproxy, buildOurs, loadInTurns } from "../balancers.ts";
import type { Benchmark } from "../benchmark.ts";
import type { Load } from "../web.ts";

export const haproxy: Benchmark = {
  name: "haproxy",
  title:
    "requests per second for two web servers behind the virtual IP, compared with a dedicated HAProxy in TCP mode",
  needs: [
    { program: "nginx", package: "nginx-light" },
    { program: "wrk", package: "wrk" },
    { program: "haproxy", package: "haproxy" },
  ],
  async run(context) {
    const balancers = [await buildOurs(context), await buildHaproxy(context)];
    const rows: Row[] = [];
    for (const isFresh of [false, true])
      rows.push(
        ...rowsOf(
          isFresh,
          await loadInTurns(context, balancers, { path: "/small", connections: 64, isFresh }),
        ),
      );
    for (const balancer of balancers) balancer.end();
    return rows;
  },
};

function rowsOf(isFresh: boolean, [ours = [], theirs = []]: Load[][]): Row[] {
  const row = (value: "requests" | "requestsOfCpu"): Row => ({
    figure: "haproxy",
    what: isFresh ? "requests, one connection each" : "requests, keep-alive",
    unit: value === "requests" ? "k requests/s" : "k requests per CPU second",
    statistic: "median",
    ours: ours.map((one) => one[value] / 1000),
    against: { name: "HAProxy", values: theirs.map((one) => one[value] / 1000) },
    judged: "ratio",
    goal: { atLeast: 1.5 },
    bound: { atLeast: 1.2 },
    note: "everything shares this machine's CPUs, so the balancer takes time from the rest; both sides have two nginx servers",
  });
  return [row("requests"), row("requestsOfCpu")];
}
