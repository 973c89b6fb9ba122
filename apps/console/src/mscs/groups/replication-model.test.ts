import type { MscsCluster } from "@bulkhead/api/conditions";
import type { InstanceView, MscsResource } from "@bulkhead/core/mscs";
import { sampleCommon, sampleGroup, sampleView } from "@bulkhead/core/mscs/testing/sample";
import { primary, replica, replicatedGroup, staleReplica } from "@bulkhead/core/mscs/testing/sample-replicas";
import { expect, it } from "vitest";
import { samplePairSnapshot } from "../testing/sample-pair.ts";
import { replicationsOf } from "./replication-model.ts";

type Instance = Omit<InstanceView, "node">;

const db: MscsResource = {
  ...sampleCommon("db"),
  type: "replicatedPostgresql",
  dataDir: null,
  configFile: null,
  binDir: null,
  port: 5432,
  synchronous: true,
};
const inSync: Instance = { ...replica, replication: "synchronous", lagBytes: 0, lagS: 0 };

function summary(second: Instance, change: Partial<MscsCluster> = {}, first: Instance = primary) {
  const view = sampleView({ groups: [replicatedGroup(first, second)] });
  const groups = [sampleGroup({ resources: [db] })];
  return replicationsOf(samplePairSnapshot({ groups, view, ...change }), "sql")[0];
}

it("shows a healthy database, and nothing for a group without one", () => {
  expect(summary(inSync)).toEqual({
    resource: "db",
    primary: "db-1",
    replica: "db-2, synchronous",
    lag: "none",
    takeover: { role: "ok", word: "db-2 is ready", why: null },
  });
  expect(replicationsOf(samplePairSnapshot(), "sql")).toEqual([]);
});

it("says why a replica that is behind cannot take over", () => {
  expect(summary({ ...staleReplica, replication: "catching-up", lagBytes: 0, lagS: 30 })).toMatchObject({
    replica: "db-2, catching up",
    lag: "30 s",
    takeover: { word: "Not ready", why: "db-2 cannot take over: the replica of db on db-2 is 30 s behind." },
  });
});

it.each<[string, Instance]>([
  ["reports none", { ...replica, replication: "synchronous" }],
  ["is disconnected", { ...staleReplica, replication: "disconnected", lagBytes: 0, lagS: 0 }],
  ["is stopped", { state: "offline", lagBytes: 0 }],
])("does not know the lag of a replica that %s", (_, instance) => {
  expect(summary(instance)?.lag).toBe("unknown");
});

it("is ready only if the pair is protected, and the group may run on the replica's node", () => {
  const protection = { isProtected: false, why: ["db-2 is paused"], warnings: [] };
  expect(summary(inSync, { protection })?.takeover).toEqual({
    role: "warn",
    word: "Pair not protected",
    why: "db-2 is paused.",
  });
  expect(summary(inSync, { protection: { ...protection, isUnknown: true } })?.takeover.word).toBe("Unknown");
  const groups = [sampleGroup({ resources: [{ ...db, possibleOwners: ["db-1"] }] })];
  expect(summary(inSync, { groups })?.takeover.word).toBe("Not ready");
});

it("shows no readiness without a primary", () => {
  expect(summary(staleReplica, {}, staleReplica)).toMatchObject({
    primary: "none",
    replica: "db-1 and db-2",
    takeover: { role: "off" },
  });
});

it("repeats nothing from a report that is missing or out of date", () => {
  const blind = sampleView({ groups: [replicatedGroup(primary, inSync)], engineBlind: "timed out" });
  for (const view of [null, blind])
    expect(summary(inSync, { view })).toMatchObject({
      primary: "unknown",
      replica: "unknown",
      lag: "unknown",
      takeover: { role: "unknown" },
    });
});
