import type { ServiceSample } from "@bulkhead/core/history";
import type { Attempt } from "@bulkhead/core/outside";
import { noFlow } from "@bulkhead/core/wlbs";
import { silentLogger, systemClock } from "@bulkhead/runtime";
import { expect, it } from "vitest";
import type { ChangeFeed } from "../../base/change-feed.ts";
import type { AppliedPlan } from "../../base/fleet-cache.ts";
import { LiveFleet } from "../../base/reports/live-fleet.ts";
import { traffic, wlbsStatus } from "../../testing/statuses.ts";
import { Sampler } from "./sampler.ts";

it("parses each host once a minute, and stores rates across a counter reset and a database outage", async () => {
  let [now, parsed, writes] = [0, 0, 0];
  const stored: ServiceSample[] = [];
  const addSamples = async (samples: readonly ServiceSample[]) => {
    if (now >= 120_000 && now < 200_000) throw new Error("connection refused");
    writes += 1;
    stored.push(...samples);
  };
  const clock = { ...systemClock, nowMs: () => now, monotonicMs: () => now };
  const live = new LiveFleet(clock, { notify() {} } as ChangeFeed);
  const wlbs = { cluster: "web", hosts: [{ node: "web-1" }, { node: "web-2" }], rules: [{ name: "http" }] };
  const applied = { plan: { policies: { "web-1": { service: "wlbs", wlbs } } } } as unknown as AppliedPlan;
  const db = { serviceHistory: { addSamples } };
  const sampler = new Sampler({ db, fleetCache: { applied }, live, clock, log: silentLogger });
  live.online("web-1");
  for (; now <= 240_000; now += 1_000) {
    // 1,000 bytes per second. The agent restarts after 150 s.
    const rules = [{ name: "http", ...noFlow, acceptedBytes: now % 150_000 }];
    const read = () => {
      parsed += 1;
      return wlbsStatus({ traffic: traffic({ rules }) });
    };
    live.metricsOnly("web-1", { sentAt: now, read });
    sampler.check();
    await new Promise(setImmediate);
  }
  expect({ parsed, writes }).toEqual({ parsed: 5, writes: 3 });
  expect(stored.map(({ hosts }) => hosts)).toEqual(
    [null, 1_000, 1_000, null, 1_000].map((bytesPerS) => [
      { host: "web-1", connections: 0, bytesPerS, share: 1, responseMs: null },
    ]),
  );
});

it("stores each minute's average of the outside checks that passed, also for a group and a silent host", async () => {
  let now = 0;
  const stored: ServiceSample[] = [];
  const clock = { ...systemClock, nowMs: () => now, monotonicMs: () => now };
  const wlbs = { cluster: "web", hosts: [{ node: "web-1" }, { node: "web-2" }], rules: [{ name: "http" }] };
  const mscs = { cluster: "data", nodes: [{ node: "db-1" }, { node: "db-2" }], groups: [{ name: "sql" }] };
  const policies = { "web-1": { service: "wlbs", wlbs }, "db-1": { service: "mscs", mscs } };
  const sampler = new Sampler({
    db: { serviceHistory: { addSamples: async (samples) => void stored.push(...samples) } },
    fleetCache: { applied: { plan: { policies } } as unknown as AppliedPlan },
    live: new LiveFleet(clock, { notify() {} } as ChangeFeed),
    clock,
    log: silentLogger,
  });
  const attempt = (node: string, ms: number, outcome = "passed") =>
    ({ node, result: { outcome, ms } }) as Attempt;
  sampler.check();
  sampler.responseTimes.add("web/http", [attempt("web-1", 100), attempt("web-2", 1, "failed")]);
  sampler.responseTimes.add("web/http", [attempt("web-1", 300)]);
  sampler.responseTimes.add("data/sql", [attempt("db-2", 2)]);
  for (now of [60_000, 120_000]) sampler.check();
  await sampler.close();
  const unreported = { connections: null, bytesPerS: null, share: null };
  expect(stored).toEqual([
    { service: "web/http", at: 60_000, hosts: [{ host: "web-1", ...unreported, responseMs: 200 }] },
    { service: "data/sql", at: 60_000, hosts: [{ host: "db-2", ...unreported, responseMs: 2 }] },
  ]);
});
