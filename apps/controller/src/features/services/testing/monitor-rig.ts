/** A `ServiceMonitor` on a manual clock, with a cluster or a pair that reports once a second. */
import type { ClusterView, FailoverRecord, GroupView, ResourceView } from "@bulkhead/core/mscs";
import {
  sampleGroupView,
  samplePair,
  samplePairStatus,
  sampleResourceView,
  sampleView,
} from "@bulkhead/core/mscs/testing/sample";
import type { PortRule, RuleView, WlbsStatus } from "@bulkhead/core/wlbs";
import { samplePolicy, sampleRule } from "@bulkhead/core/wlbs/testing/sample";
import { ChangeFeed } from "../../../base/change-feed.ts";
import type { FleetCache } from "../../../base/fleet-cache.ts";
import { LiveFleet } from "../../../base/reports/live-fleet.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { noFailures } from "../../../testing/no-failures.ts";
import { noObservers } from "../../../testing/no-observers.ts";
import { memberView, ruleView, wlbsStatus } from "../../../testing/statuses.ts";
import { ServiceMonitor } from "../monitor.ts";

export type Outside = ConstructorParameters<typeof ServiceMonitor>[0]["outside"];

export function setUp(policy: object, newIds: string[] = [], outside: Outside = noObservers) {
  const clock = new ManualClock();
  const feed = new ChangeFeed(clock);
  const live = new LiveFleet(clock, feed);
  const planOf = (one: object) => ({ plan: { intent: { wlbs: {}, mscs: {} }, policies: { node: one } } });
  const fleetCache = { applied: planOf(policy) };
  const monitor = new ServiceMonitor(
    {
      failures: noFailures,
      clock,
      feed,
      live,
      outside,
      fleetCache: fleetCache as unknown as FleetCache,
    },
    newIds,
  );
  const start = clock.nowMs();
  /** For example "1500 down", with the time since the start. */
  const changes: string[] = [];
  monitor.onChange.add(({ at, service }) => {
    const partly = service?.state === "degraded" && service.affectsClients ? " for clients" : "";
    changes.push(
      `${at - start} ${service?.state ?? "removed"}${partly}${service?.isPlanned ? " planned" : ""}`,
    );
  });
  return {
    clock,
    live,
    monitor,
    fleetCache,
    start,
    changes,
    service: () => monitor.list().at(-1),
    deploy: (next: object) => void (fleetCache.applied = planOf(next)),
  };
}

export const webPolicy = (...rules: PortRule[]) => ({ service: "wlbs", wlbs: samplePolicy(2, { rules }) });
/** Null: the host sends no report. */
export type Host = (Partial<RuleView> & { host?: Partial<WlbsStatus> }) | null;

export function cluster(rule: Partial<PortRule> = {}) {
  const rig = setUp(webPolicy(sampleRule(2, rule)));
  /** Each second, the hosts report and the controller ticks. */
  const run = (seconds: number, ...hosts: Host[]): void => {
    for (let second = 0; second < seconds; second++) {
      rig.clock.turn(1_000);
      for (const [index, entry] of hosts.entries()) {
        if (!entry) continue;
        const { host, ...view } = entry;
        const rules = [ruleView({ ownedCount: 2048, ...view })];
        const members = [memberView(1), memberView(2)];
        rig.live.online(`web-${index + 1}`);
        rig.live.status(`web-${index + 1}`, wlbsStatus({ hostId: index + 1, members, rules, ...host }));
      }
      rig.monitor.tick();
    }
  };
  return { ...rig, run };
}

export function pair(newIds: string[] = [], outside: Outside = noObservers) {
  const rig = setUp({ service: "mscs", mscs: samplePair() }, newIds, outside);
  const run = (
    seconds: number,
    view: Partial<ClusterView>,
    { nodes = ["db-1", "db-2"], failovers = [] as FailoverRecord[] } = {},
  ): void => {
    for (let second = 0; second < seconds; second++) {
      rig.clock.turn(1_000);
      for (const node of nodes) {
        rig.live.online(node);
        rig.live.status(node, {
          service: "mscs",
          mscs: { ...samplePairStatus(node, sampleView(view)), failovers },
        });
      }
      rig.monitor.tick();
    }
  };
  return { ...rig, run };
}

export function group(state: GroupView["state"] & ResourceView["state"], change: Partial<GroupView> = {}) {
  return { groups: [sampleGroupView({ state, resources: [sampleResourceView({ state })], ...change })] };
}
