/** Compares direct mode with keepalived's IPVS direct routing and with HAProxy, on the same two web servers. */
import type { Row } from "@bulkhead/testkit/results/rows";
import { buildHaproxy, buildIpvs, buildOurs, loadInTurns, loadIpvs } from "../balancers.ts";
import type { Benchmark } from "../benchmark.ts";
import type { Load } from "../web.ts";

const requests = {
  path: "/small",
  connections: 64,
  unit: "k requests",
  read: (one: Load) => one.requestsOfCpu / 1e3,
};
const bytes = { path: "/large", connections: 16, unit: "GB", read: (one: Load) => one.bytesOfCpu / 1e9 };
const workloads = [
  { what: "requests, keep-alive", ...requests },
  { what: "requests, one connection each", ...requests, isFresh: true },
  { what: "throughput", ...bytes },
];

export const direct: Benchmark = {
  name: "direct",
  title: "requests and throughput per CPU time in direct mode, compared with IPVS direct routing and HAProxy",
  needs: [
    { program: "nginx", package: "nginx-light" },
    { program: "wrk", package: "wrk" },
    { program: "haproxy", package: "haproxy" },
    { program: "keepalived", package: "keepalived" },
  ],
  async run(context) {
    const hasIpvs = loadIpvs();
    const note = hasIpvs
      ? "the IPVS director is also one of the two servers"
      : "IPVS was not measured, because this kernel does not have it";
    context.progress(note);
    const baselines = [
      { balancer: await buildHaproxy(context), goal: 1.3, bound: 1 },
      ...(hasIpvs ? [{ balancer: await buildIpvs(context), goal: 1, bound: null }] : []),
    ];
    const balancers = [
      await buildOurs(context, { isDirect: true }),
      ...baselines.map(({ balancer }) => balancer),
    ];
    const rows: Row[] = [];
    for (const { what, unit, read, ...workload } of workloads) {
      const [ours = [], ...theirs] = await loadInTurns(context, balancers, workload);
      for (const [index, { balancer, goal, bound }] of baselines.entries())
        rows.push({
          figure: "direct",
          what,
          unit: `${unit} per CPU second`,
          statistic: "median",
          ours: ours.map(read),
          against: { name: balancer.name, values: theirs[index]?.map(read) ?? [] },
          judged: "ratio",
          goal: { atLeast: goal },
          bound: bound === null ? null : { atLeast: bound },
          note,
        });
    }
    for (const balancer of balancers) balancer.end();
    return rows;
  },
};
