/** A report that breaks the code that reads it affects only its own cluster or pair. */
import { samplePair } from "@bulkhead/core/mscs/testing/sample";
import { samplePolicy } from "@bulkhead/core/wlbs/testing/sample";
import { silentLogger } from "@bulkhead/runtime";
import { expect, it } from "vitest";
import { ChangeFeed } from "../../base/change-feed.ts";
import { Failures } from "../../base/failures.ts";
import type { FleetCache } from "../../base/fleet-cache.ts";
import { LiveFleet } from "../../base/reports/live-fleet.ts";
import { ManualClock } from "../../testing/manual-clock.ts";
import { noObservers } from "../../testing/no-observers.ts";
import { memberView, mscsStatus, wlbsStatus } from "../../testing/statuses.ts";
import { CloneTracker } from "../nodes/cloned-machines.ts";
import type { ControllerAddresses } from "../nodes/controller-addresses.ts";
import { ServiceMonitor } from "../services/monitor.ts";
import { SnapshotBuilder } from "./snapshot.ts";

it.each([
  { place: "web", host: { rules: null as never }, view: {}, states: ["unknown", "up"] },
  { place: "data", host: {}, view: { groups: null as never }, states: ["up", "unknown"] },
])("shows $place as unknown until its reports can be evaluated again", ({ place, host, view, states }) => {
  const clock = new ManualClock();
  const feed = new ChangeFeed(clock);
  const live = new LiveFleet(clock, feed);
  const failures = new Failures({ clock, log: silentLogger });
  const policies = {
    "web-1": { service: "wlbs", wlbs: samplePolicy(1) },
    "db-1": { service: "mscs", mscs: samplePair() },
  };
  const applied = { plan: { intent: { wlbs: {}, mscs: {} }, policies } };
  const fleetCache = { applied, nodes: [], node: () => null } as unknown as FleetCache;
  const base = { clock, feed, live, failures, fleetCache };
  const monitor = new ServiceMonitor({ ...base, outside: noObservers });
  const announced = new Map<string, string | undefined>();
  monitor.onChange.add(({ id, service }) => void announced.set(id, service?.state));
  const snapshots = new SnapshotBuilder({
    ...base,
    services: () => monitor.list(),
    clones: new CloneTracker(),
    addresses: { urls: [] } as unknown as ControllerAddresses,
    fleetName: "fleet",
    keyRotationOf: () => null,
    failoversOf: () => [],
    shownOperation: (act) => act,
    windows: () => [],
    agentNewsOf: () => null,
    otherProblems: () => failures.problems,
  });
  const statesAfter = (ofHost = {}, ofPair = {}): string[] => {
    clock.turn(1_000);
    for (const node of ["web-1", "db-1", "db-2"]) {
      live.online(node);
      live.status(
        node,
        node === "web-1" ? wlbsStatus({ members: [memberView(1)], ...ofHost }) : mscsStatus(node, ofPair),
      );
    }
    monitor.tick();
    return snapshots.now().services.map(({ state }) => state);
  };
  expect(statesAfter()).toEqual(["up", "up"]);
  expect(statesAfter(host, view)).toEqual(states);
  expect([...announced.values()]).toEqual(states);
  expect(snapshots.now().problems.filter(({ code }) => code === "internal-error")).toMatchObject([
    { place: { name: place } },
  ]);
  expect(statesAfter()).toEqual(["up", "up"]);
});
