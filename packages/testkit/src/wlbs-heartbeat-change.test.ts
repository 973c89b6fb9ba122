/** The hosts of a running cluster get a slower heartbeat one after the other, as when an upgraded fleet gets today's default. */
import { heartbeatPresets } from "@bulkhead/core/wlbs";
import { expect, test } from "vitest";
import { WlbsLab } from "./wlbs-lab.ts";

const cases = [2, 3].flatMap((hosts) => [0, 330, 3000].map((gapMs) => ({ hosts, gapMs })));

test.each(cases)("$hosts hosts that change $gapMs ms apart keep every client", ({ hosts, gapMs }) => {
  const policy = { heartbeat: heartbeatPresets.metal };
  const lab = new WlbsLab({ seed: hosts + gapMs, hosts, steady: true, policy });
  lab.bootAll();
  lab.run(4000);
  const flows = Array.from({ length: 40 }, () => lab.nextFlow(80));
  const owners = (): string[] =>
    flows.map((flow) =>
      lab.hosts
        .filter(({ kernel }) => kernel.takesNew(flow, lab.clock.now()))
        .map(({ node }) => node)
        .join(),
    );
  const before = owners().join(" ");
  expect(new Set(owners()).size).toBe(hosts);
  const seen = new Set([before]);
  const watch = (ms: number): void => {
    for (let left = ms; left > 0; left -= 5) {
      lab.run(5);
      seen.add(owners().join(" "));
    }
  };
  lab.usePolicy({ ...lab.policy, heartbeat: heartbeatPresets.virtual });
  for (const host of lab.hosts) {
    host.givePolicy(lab.policy);
    watch(gapMs);
  }
  watch(5000);
  expect([...seen]).toEqual([before]);
  expect(lab.isConverged(lab.hosts.map(({ node }) => node))).toBe(true);
  expect(lab.violations).toEqual([]);
});
