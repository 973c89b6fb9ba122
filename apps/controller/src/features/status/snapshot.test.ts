import type { FleetSnapshot } from "@bulkhead/api";
import { applyChange, type Change, restoreRecentTimes, zeroRecentTimes } from "@bulkhead/api/changes";
import type { Plan } from "@bulkhead/core/plan";
import { samplePolicy } from "@bulkhead/core/wlbs/testing/sample";
import { expect, it, vi } from "vitest";
import { ChangeFeed } from "../../base/change-feed.ts";
import type { FleetCache } from "../../base/fleet-cache.ts";
import { LiveFleet } from "../../base/reports/live-fleet.ts";
import { ManualClock } from "../../testing/manual-clock.ts";
import { noFailures } from "../../testing/no-failures.ts";
import { traffic, wlbsStatus } from "../../testing/statuses.ts";
import { CloneTracker } from "../nodes/cloned-machines.ts";
import type { ControllerAddresses } from "../nodes/controller-addresses.ts";
import { ChangeLog } from "./change-log.ts";
import { MetricsPoller } from "./metrics-poller.ts";
import { SnapshotBuilder } from "./snapshot.ts";

const clusters = ["shop", "web"].map((cluster) => ({
  ...samplePolicy(8),
  cluster,
  hosts: samplePolicy(8).hosts.map((host) => ({ ...host, node: `${cluster}-${host.hostId}` })),
}));

/** Two healthy clusters whose hosts have all reported. */
function setUp() {
  const clock = new ManualClock();
  const feed = new ChangeFeed(clock);
  const live = new LiveFleet(clock, feed);
  const wall = { vips: [], mscsAddresses: [] };
  const policies = Object.fromEntries(
    clusters.flatMap((wlbs) =>
      wlbs.hosts.map(({ node }) => [node, { service: "wlbs" as const, wlbs, wall }]),
    ),
  );
  const plan: Plan = { parent: null, intent: { wlbs: {}, mscs: {} }, policies, changes: [] };
  // Only the parts that the snapshot uses.
  const fleetCache = {
    applied: { plan },
    nodes: [],
    policyOf: () => null,
    node: () => null,
  } as unknown as FleetCache;
  const addresses = { urls: [] } as unknown as ControllerAddresses;
  const picture = new SnapshotBuilder({
    failures: noFailures,
    services: () => [],
    fleetCache,
    live,
    feed,
    clones: new CloneTracker(),
    addresses,
    clock,
    fleetName: "fleet",
    keyRotationOf: () => null,
    failoversOf: () => [],
    shownOperation: (act) => act,
    windows: () => [],
    agentNewsOf: () => null,
    otherProblems: () => [],
  });
  const reports = clusters.flatMap(({ cluster, hosts }) =>
    hosts.map(({ node, hostId }) => ({ node, status: { cluster, hostId } })),
  );
  for (const { node, status } of reports) {
    live.online(node);
    live.status(node, wlbsStatus(status));
  }
  const read = vi.fn();
  /** All hosts report that only their counters have changed. */
  const pulse = (acceptedPackets: number) => {
    clock.turn(1_000);
    for (const { node, status } of reports)
      live.metricsOnly(node, {
        sentAt: clock.nowMs(),
        read() {
          read(node);
          return wlbsStatus({ ...status, traffic: traffic({ acceptedPackets }) });
        },
      });
  };
  return { clock, live, picture, figures: new MetricsPoller({ fleetCache, live, clock }), pulse, read };
}

it("neither rebuilds clusters nor parses reports while nothing changes", () => {
  const { live, picture, pulse, read } = setUp();
  const [shop, web] = picture.now().wlbs;
  for (let second = 0; second < 10; second++) {
    pulse(second);
    expect(picture.now().wlbs).toEqual([shop, web]);
    expect(picture.now().wlbs[1]).toBe(web);
  }
  expect(read).not.toHaveBeenCalled();
  live.status("web-1", wlbsStatus({ state: "draining" }));
  expect(picture.now().wlbs[1]?.state).toBe("draining");
  expect(picture.now().wlbs[0]).toBe(shop);
});

it("reads all metrics for a query, and one cluster's for a page that shows it", () => {
  const { picture, figures, pulse, read } = setUp();
  pulse(7);
  figures.watch("web");
  figures.readWatched();
  expect(read).toHaveBeenCalledTimes(8);
  expect(picture.now().wlbs[1]?.hosts[0]?.status?.traffic.acceptedPackets).toBe(7);
  expect(picture.exact().wlbs[0]?.hosts[7]?.status?.traffic.acceptedPackets).toBe(7);
  expect(read).toHaveBeenCalledTimes(16);
});

it("reads the metrics of all clusters periodically, a share at a time", () => {
  const { figures, pulse, read } = setUp();
  const shares = Array.from({ length: 10 }, (_, second) => {
    pulse(second);
    figures.readNextShare();
    return read.mock.calls.length;
  });
  expect(shares).toEqual([8, ...Array<number>(9).fill(16)]);
});

it("sends a few bytes per second while nothing happens, and all metrics of a watched cluster", () => {
  const { picture, figures, pulse } = setUp();
  const log = new ChangeLog((cluster) => figures.isWatched(cluster));
  log.update(picture.now());
  let read = log.since(null);
  expect(JSON.stringify(read.news)).toContain("web-8");
  const next = (count: number) => {
    pulse(count);
    figures.readNextShare();
    figures.readWatched();
    log.update(picture.now());
    read = log.since(read.count);
    return JSON.stringify(read.news);
  };
  // The first rates count as changes.
  for (let second = 0; second < 12; second++) next(second);
  for (let second = 12; second < 24; second++) expect(next(second).length).toBeLessThan(100);
  figures.watch("web");
  expect(next(99)).toContain('\\"acceptedPackets\\":[99]');
});

it("does not resend problems while they persist", () => {
  const { live, picture, clock, pulse } = setUp();
  const log = new ChangeLog(() => false);
  for (const { node } of clusters.flatMap(({ hosts }) => hosts)) live.offline(node);
  log.update(picture.now());
  const { count } = log.since(null);
  expect(picture.now().problems).toHaveLength(16);
  clock.turn(5_000);
  pulse(1);
  log.update(picture.now());
  const [change] = log.since(count).news;
  expect(change).toMatchObject({ change: expect.not.stringContaining("problems") });
});

it("applying the changes reproduces the snapshot", () => {
  const { live, picture, pulse, clock } = setUp();
  const log = new ChangeLog(() => true);
  let read: number | null = null;
  let page: FleetSnapshot | null = null;
  const look = () => {
    log.update(picture.exact());
    const { news, count } = log.since(read);
    read = count;
    for (const one of news)
      page = "picture" in one ? JSON.parse(one.picture) : applyChange(page, JSON.parse(one.change) as Change);
    expect(page && restoreRecentTimes(page)).toEqual(restoreRecentTimes(zeroRecentTimes(picture.exact())));
  };
  look();
  live.status("web-1", wlbsStatus({ state: "draining", cause: "drained" }));
  look();
  live.offline("shop-3");
  clock.turn(6_000);
  look();
  live.online("shop-3");
  pulse(5);
  look();
});
