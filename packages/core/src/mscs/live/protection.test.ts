/** A pair is protected only on current evidence for every part. */
import { expect, it } from "vitest";
import {
  sampleGroup,
  sampleGroupView,
  samplePair,
  sampleResourceView,
  sampleView,
} from "../testing/sample.ts";
import type { MscsPolicy } from "../types.ts";
import { type Protection, type ProtectionEvidence, protectionGaps, protectionOf } from "./protection.ts";
import type { ClusterView, NodeView, ResourceView } from "./view.ts";

const policy = samplePair({
  networks: [
    { name: "service", subnet: "10.77.0.0/24", role: "both", link: 0 },
    { name: "private", subnet: "10.78.0.0/24", role: "internal", link: 1 },
  ],
});

function of(
  view: Partial<ClusterView>,
  more: Partial<ProtectionEvidence> = {},
  pair: Partial<MscsPolicy> = {},
): Protection {
  const evidence = {
    view: sampleView(view),
    witnessOnline: true,
    reports: [{ node: "db-1" }, { node: "db-2" }],
  };
  return protectionOf(protectionGaps({ ...policy, ...pair }, { ...evidence, ...more }));
}

const standby = (state: NodeView["state"]): Partial<ClusterView> => ({
  nodes: [
    { name: "db-1", state: "up", pause: null },
    { name: "db-2", state, pause: null },
  ],
});
const device = (working: boolean | null, why: string): Partial<ClusterView> => ({
  fencing: [
    { device: "fence-db-1", working, why },
    { device: "fence-db-2", working: true, why: null },
  ],
});
const failedOn = (item: NonNullable<ResourceView["failedOn"]>[number]): Partial<ClusterView> => ({
  groups: [sampleGroupView({ resources: [sampleResourceView({ name: "db", failedOn: [item] })] })],
});
const unseenWitness = { witness: { votes: null, isTls: null, why: null } };
const lacks = [{ group: "sql", text: "It needs fuser", fix: "Install psmisc" }];
const lacking = {
  reports: [{ node: "db-1" }, { node: "db-2", readiness: { lacks, services: [], mentions: [] } }],
};
const unplugged: Partial<ClusterView> = {
  networks: [
    {
      name: "service",
      role: "both",
      state: "up",
      interfaces: [{ node: "db-2", address: "10.77.0.12", state: "failed" }],
    },
  ],
};

it("calls a healthy pair protected, also when released agents report it", () => {
  expect(of({})).toEqual({ isProtected: true, why: [], warnings: [] });
});

it.each([
  ["There is no fencing", of({}, {}, { fencing: null })],
  ["There is no witness", of({}, { view: null }, { witness: null })],
  ["fence_scsi works only if", of({}, {}, { fencing: { agent: "fence_scsi", parameters: {}, nodes: {} } })],
  ["stonith-enabled", of({ fencingEnabled: false })],
  ["has no fence device", of({ fencing: [] })],
  ["fence-db-1 is not working: no answer", of(device(false, "no answer"))],
  ["is not voting: cut", of({ witness: { votes: false, isTls: null, why: "cut" } })],
  ["witness-1 is not reporting", of(unseenWitness, { witnessOnline: false })],
  ["no quorum", of({ hasQuorum: false })],
  ["in maintenance", of({ isMaintenance: true })],
  ["db-2 is down", of(standby("down"), { reports: [{ node: "db-1" }] })],
  ["db-2 is paused", of(standby("paused"))],
  ["db-2 is not a member", of({ nodes: [{ name: "db-1", state: "up", pause: null }] })],
  ["db has failed too often on db-2", of(failedOn({ node: "db-2", count: 4, hard: null }))],
  ["db cannot be retried on db-2", of(failedOn({ node: "db-2", count: 1, hard: "here" }))],
  ["cli-ban bans it", of({ groups: [sampleGroupView({ bans: [{ id: "cli-ban", node: "db-2" }] })] })],
  ["db-2 cannot take over data/sql: its interface on network service is down", of(unplugged)],
  ["db-2 cannot start sql: It needs fuser. Install psmisc", of({}, lacking)],
])("is not protected: %s", (sentence, protection) => {
  expect(protection).toEqual({ isProtected: false, why: [expect.stringContaining(sentence)], warnings: [] });
});

it.each([
  ["No node has a current report", of({}, { view: null })],
  [
    "Pacemaker is not responding",
    of({ engineBlind: "no answer", fencingEnabled: false, ...standby("down") }),
  ],
  ["fence-db-1 is not verified", of(device(null, "No check has passed yet"))],
  ["has not reported a vote", of(unseenWitness)],
  ["db-2 cannot check", of({}, { reports: [{ node: "db-1" }, { node: "db-2", error: "time limit" }] })],
  ["db-2 is not reporting its state", of({}, { reports: [{ node: "db-1" }] })],
])("is unknown: %s", (sentence, protection) => {
  const why = [expect.stringContaining(sentence)];
  expect(protection).toEqual({ isProtected: false, isUnknown: true, why, warnings: [] });
});

it("stays protected while restarts are left, and if only an offline group lacks something", () => {
  expect(of(failedOn({ node: "db-2", count: 3, hard: null })).isProtected).toBe(true);
  const groups = [sampleGroupView({ state: "offline", owner: null, isOrderedOffline: true })];
  expect(of({ groups }, lacking).isProtected).toBe(true);
});

it("only warns of a single heartbeat network, and of a group that is tied to one node", () => {
  const one = of({}, {}, { networks: policy.networks.slice(0, 1) });
  expect(one).toMatchObject({ isProtected: true, why: [expect.stringContaining("Only one network")] });
  expect(one.warnings).toEqual(one.why);
  const cut = of({ networks: [{ name: "private", role: "internal", state: "partitioned", interfaces: [] }] });
  expect(cut).toMatchObject({ isProtected: true, why: [expect.stringContaining("private is partitioned")] });
  const resources = sampleGroup().resources.map((resource) => ({ ...resource, possibleOwners: ["db-1"] }));
  const tied = of({}, lacking, { groups: [sampleGroup({ resources })] });
  expect(tied).toMatchObject({ isProtected: true, why: [expect.stringContaining("sql cannot fail over")] });
});

it("trusts Corosync's vote more than the witness's agent", () => {
  expect(of({}, { witnessOnline: false }).isProtected).toBe(true);
});

const hiddenPostgres = [{ group: "sql", resource: "db", path: "/home/sql" }];

it.each([
  [
    "has not been compared",
    { postgres: [] },
    false,
    /^The nodes' settings for sql.db have not been compared/,
  ],
  ["has a released agent", {}, true, /^$/],
  ["is hidden from the agent", { postgres: [], hiddenPostgres }, true, /^db-2 .*sandbox hides .home.sql/],
])("judges PostgreSQL on a shared disk that %s", (...[, second, isProtected, why]) => {
  const reports = [{ postgres: [] }, second].map((facts, index) => ({
    node: `db-${index + 1}`,
    readiness: { lacks: [], services: [], mentions: [], ...facts },
  }));
  const found = of(
    { groups: [sampleGroupView({ resources: [sampleResourceView({ name: "db" })] })] },
    { reports },
  );
  expect(found.isProtected).toBe(isProtected);
  expect(found.why.join()).toMatch(why);
});
