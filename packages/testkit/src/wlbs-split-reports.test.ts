/** Compares the hosts' reports of a partition with what their kernels accepted. */
import { heartbeatPresets, statusOf } from "@bulkhead/core/wlbs";
import { describe, expect, test } from "vitest";
import type { Cut } from "./shapes.ts";
import { STEADY } from "./sim-network.ts";
import { WlbsLab } from "./wlbs-lab.ts";

const nodes = ["web-1", "web-2", "web-3"];
const seeds = Array.from({ length: process.env["BULKHEAD_LONG"] === "1" ? 200 : 12 }, (_, at) => at + 1);

function started(seed: number, partition: "serve" | "majority"): WlbsLab {
  const lab = new WlbsLab({ seed, hosts: 3, policy: { partition, heartbeat: heartbeatPresets.metal } });
  lab.bootAll();
  lab.until(() => lab.isConverged(nodes), "first convergence");
  lab.run(lab.random.between(500, 900));
  return lab;
}

const reportersOf = (lab: WlbsLab, problem: string) =>
  lab.hosts
    .filter(({ state, clock }) => statusOf(state, clock.now()).findings.some(({ kind }) => kind === problem))
    .map(({ node }) => node);

const outgoing = (node: string) => nodes.filter((to) => to !== node).map((to): Cut => [node, to]);
const reversed = (cuts: Cut[]) => cuts.map(([from, to]): Cut => [to, from]);
const bothWays = (cuts: Cut[]) => [...cuts, ...reversed(cuts)];

function cutFor(lab: WlbsLab, cuts: Cut[], ms = lab.random.between(300, 2000)): void {
  lab.network.setCuts(cuts);
  lab.run(ms);
  lab.network.setCuts([]);
}

const faults: Record<string, (lab: WlbsLab, node: string) => void> = {
  "two hosts stall"({ hosts, clock, random }, spared) {
    for (const host of hosts.filter(({ node }) => node !== spared)) {
      const at = random.between(0, 300);
      clock.after(at, () => host.freeze());
      clock.after(at + random.between(300, 900), () => host.thaw());
    }
  },
  "a host cannot send": (lab, node) => cutFor(lab, outgoing(node)),
  "a host cannot receive": (lab, node) => cutFor(lab, reversed(outgoing(node))),
  "two hosts lose only each other": (lab, node) => cutFor(lab, bothWays(outgoing(node).slice(1))),
};

describe.each(["serve", "majority"] as const)("with partition: %s", (partition) => {
  test.each(Object.entries(faults))("no false partition is reported after %s", (_, inject) => {
    const falseReports = seeds.filter((seed) => {
      const lab = started(seed, partition);
      inject(lab, lab.random.pick(nodes));
      lab.run(4000);
      expect(lab.violations).toEqual([]);
      return lab.splitOverlaps === 0 && reportersOf(lab, "two-coordinators").length > 0;
    });
    expect(falseReports).toEqual([]);
  });
});

test.each(nodes)("both sides report that %s served alone, even after a harmless conflict", (node) => {
  const lab = started(1, "serve");
  // The larger side misses the other's last heartbeat if the next one overtakes it.
  lab.network.conditions = STEADY;
  cutFor(lab, bothWays(outgoing(node)), 1000);
  lab.run(4000);
  expect(lab.splitOverlaps).toBeGreaterThan(0);
  expect(reportersOf(lab, "two-coordinators")).toEqual(nodes);
  cutFor(lab, outgoing(node), 1000);
  lab.run(4000);
  expect(reportersOf(lab, "two-coordinators")).toEqual(nodes);
});

test("no partition is reported if a host gives way before the others' kernels have taken its buckets", () => {
  const lab = started(1, "serve");
  const others = [lab.host("web-1"), lab.host("web-2")];
  lab.network.setCuts(reversed(outgoing("web-3")));
  lab.until(() => lab.isTogether(["web-3"]), "web-3 serves alone");
  lab.run(300);
  for (const host of others) host.installFault = "silent";
  lab.until(
    () => others.every(({ state }) => state.standing.view?.order === "commit"),
    "the takeover begins",
  );
  lab.network.setCuts([]);
  lab.until(() => lab.host("web-3").state.standing.view === null, "web-3 gives way");
  for (const host of others) host.installFault = "none";
  lab.run(4000);
  expect(lab.violations).toEqual([]);
  expect(lab.splitOverlaps).toBe(0);
  expect(reportersOf(lab, "two-coordinators")).toEqual([]);
});

test("a host that served during a partition reports it, even if an install is pending when the sides meet", () => {
  const lab = started(1, "serve");
  lab.network.conditions = STEADY;
  const host = lab.host("web-3");
  lab.network.setCuts(bothWays(outgoing("web-3")));
  lab.run(1000);
  host.installMs = [300, 300];
  host.feed({ kind: "announce", now: 0, isQuiet: false });
  lab.network.setCuts([]);
  lab.until(() => host.state.standing.view === null, "web-3 gives way", 250);
  lab.run(4000);
  expect(lab.splitOverlaps).toBeGreaterThan(0);
  expect(reportersOf(lab, "two-coordinators")).toEqual(nodes);
});

test.each(nodes)("%s reports a one-way link while it cannot send", (node) => {
  const lab = started(1, "serve");
  lab.network.setCuts(outgoing(node));
  lab.run(5000);
  expect(reportersOf(lab, "one-way")).toEqual([node]);
});
