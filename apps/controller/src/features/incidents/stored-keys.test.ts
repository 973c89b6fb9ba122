/** Open incidents and accepted risks survive an upgrade only if each problem keeps its key. The expected keys are those that version 0.2 computes. */
import type { Refusal } from "@bulkhead/core/fleet";
import type { ClusterView, MscsPolicy } from "@bulkhead/core/mscs";
import { sampleGroupView, samplePair, sampleView } from "@bulkhead/core/mscs/testing/sample";
import type { HostProblem, WlbsStatus } from "@bulkhead/core/wlbs";
import { samplePolicy } from "@bulkhead/core/wlbs/testing/sample";
import { expect, it } from "vitest";
import { ChangeFeed } from "../../base/change-feed.ts";
import type { FleetCache } from "../../base/fleet-cache.ts";
import { LiveFleet } from "../../base/reports/live-fleet.ts";
import { ManualClock } from "../../testing/manual-clock.ts";
import { noFailures } from "../../testing/no-failures.ts";
import { noObservers } from "../../testing/no-observers.ts";
import { memberView, mscsStatus, ruleView, wlbsStatus } from "../../testing/statuses.ts";
import { CloneTracker } from "../nodes/cloned-machines.ts";
import { ServiceMonitor } from "../services/monitor.ts";
import { SnapshotBuilder, type SnapshotOptions } from "../status/snapshot.ts";
import { incidentAlerts } from "./alerts.ts";

interface Fault {
  host?: Partial<WlbsStatus>;
  view?: Partial<ClusterView>;
  pair?: Partial<MscsPolicy>;
  offline?: string[];
  /** The node `spare` has refused its policy. */
  refusal?: Refusal;
}

function keysOf({ host, view, pair, offline = [], refusal }: Fault): string[] {
  const clock = new ManualClock();
  const feed = new ChangeFeed(clock);
  const live = new LiveFleet(clock, feed);
  const members = [memberView(1), memberView(2)];
  const statuses = {
    "web-1": wlbsStatus({ members }),
    "web-2": wlbsStatus({ hostId: 2, members, ...host }),
    "db-1": mscsStatus("db-1", view),
    "db-2": mscsStatus("db-2", view),
    "witness-1": { service: "witness", witness: { running: true, lastError: null } } as const,
  };
  for (const [node, status] of Object.entries(statuses)) {
    live.online(node);
    live.status(node, status);
  }
  for (const node of offline) live.offline(node);
  const policies = {
    "web-1": { service: "wlbs", wlbs: samplePolicy(2) },
    "db-1": { service: "mscs", mscs: { ...samplePair(), ...pair } },
  };
  const spare = { name: "spare", lastRefusal: refusal, appliedGeneration: 1, desiredGeneration: 2 };
  const none = () => null;
  const fleetCache = {
    applied: { plan: { intent: { wlbs: {}, mscs: {} }, policies } },
    nodes: refusal ? [spare] : [],
    node: none,
    policyOf: none,
    unknownPolicyOf: none,
  };
  const picture = new SnapshotBuilder({
    failures: noFailures,
    services: () =>
      new ServiceMonitor({
        failures: noFailures,
        fleetCache: fleetCache as unknown as FleetCache,
        live,
        feed,
        clock,
        outside: noObservers,
      }).list(),
    fleetCache,
    live,
    feed,
    clock,
    clones: new CloneTracker(),
    addresses: { urls: [], view: none },
    keyRotationOf: none,
    agentNewsOf: none,
    failoversOf: () => [],
    shownOperation: <T>(act: T) => act,
    windows: () => [],
    otherProblems: () => [],
  } as unknown as SnapshotOptions);
  return incidentAlerts(picture.now())
    .map(({ place, key }) => `${place.kind} ${place.name}/${key}`)
    .sort();
}

const finding = (kind: string, more: Pick<HostProblem, "claim"> = {}): Fault => ({
  host: {
    findings: [{ kind, severity: "error", text: "Text.", cure: "Fix.", evidence: [], since: 1, ...more }],
  },
});
const secondNode = (state: "down" | "unclean"): Fault => ({
  view: { nodes: sampleView().nodes.map((node) => (node.name === "db-2" ? { ...node, state } : node)) },
});
const witness = (votes: boolean | null, why: string | null, onlyFor?: string): Fault => ({
  view: { witnessVotes: votes, witness: { votes, isTls: true, why, ...(onlyFor && { onlyFor }) } },
});
const refusal: Refusal = { rule: "R3", severity: "error", objects: [], message: "No", reason: "", cure: "" };

it.each<[Fault, ...string[]]>([
  [{}],
  [{ host: { state: "stopped" } }],
  [{ offline: ["web-2"] }, "wlbs web/silence web-2"],
  [{ host: { lastError: "disk full" } }, "wlbs web/error web-2"],
  [{ host: { leaseAlive: false } }, "wlbs web/lease web-2", "wlbs web/service http"],
  [{ host: { rules: [ruleView({ health: "failing", ownedCount: 0 })] } }, "wlbs web/probe http web-2"],
  [finding("wrong-key"), "wlbs web/wrong-key"],
  [finding("from-the-future"), "wlbs web/from-the-future"],
  [
    finding("duplicate-vip", {
      claim: { vip: "192.0.2.100", mac: "52:54:00:00:00:01", host: null, reporter: "web-2" },
    }),
    "wlbs web/duplicate-vip Another machine claims the virtual IP 192.0.2.100: 52:54:00:00:00:01.",
    "wlbs web/service http",
  ],
  [{ refusal }, "node spare/refusal spare"],
  [
    { offline: ["witness-1"], ...witness(null, null) },
    "mscs data/data protection Witness witness-1 does not report. If it is down and a node is lost, all groups stop. Bring it back.",
    "mscs data/data silence node witness-1",
  ],
  [
    { offline: ["db-1", "db-2"] },
    "mscs data/data silence node db-1",
    "mscs data/data silence node db-2",
    "mscs data/data unseen ",
  ],
  [{ view: { engineBlind: "timeout" } }, "mscs data/data blind "],
  [{ view: { hasQuorum: false } }, "mscs data/data quorum "],
  [{ view: { isMaintenance: true } }, "mscs data/data maintenance "],
  [{ view: { groups: [sampleGroupView({ state: "failed" })] } }, "mscs data/data group group sql"],
  [
    { view: { networks: [{ name: "lan", role: "both", state: "down", interfaces: [] }] } },
    "mscs data/data network network lan",
  ],
  [secondNode("down"), "mscs data/data protection db-2 is down"],
  [secondNode("unclean"), "mscs data/data node node db-2", "mscs data/data protection db-2 is lost"],
  [
    { view: { nodes: sampleView().nodes.slice(0, 1) } },
    "mscs data/data protection db-2 is no member of the pair (evicted, or not joined yet)",
  ],
  [{ pair: { fencing: null } }, "mscs data/data protection There is no fencing"],
  [{ pair: { witness: null } }, "mscs data/data protection There is no witness"],
  [
    { view: { fencingEnabled: false } },
    "mscs data/data protection Fencing is switched off in Pacemaker (stonith-enabled). Revert this change.",
  ],
  [
    { view: { fencing: ["a", "b"].map((device) => ({ device, working: device === "b", why: "timeout" })) } },
    "mscs data/data protection Fencing by a does not work",
  ],
  [witness(false, "timeout"), "mscs data/data protection Witness witness-1 does not vote"],
  [
    witness(false, null),
    "mscs data/data protection Witness witness-1 does not vote. If a node is lost now, all groups stop.",
  ],
  [witness(false, "timeout", "db-2"), "mscs data/data protection Witness witness-1 votes only with db-2"],
  [
    witness(false, null, "db-2"),
    "mscs data/data protection Witness witness-1 votes only with db-2. If db-2 is lost now, all groups stop.",
  ],
])("fault %# keeps its keys", (fault, ...keys) => {
  expect(keysOf(fault)).toEqual(keys);
});
