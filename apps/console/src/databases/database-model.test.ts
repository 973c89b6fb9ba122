import type { DatabaseView } from "@bulkhead/api";
import type { DatabaseStatus, MscsResource } from "@bulkhead/core/mscs";
import { sampleGroup } from "@bulkhead/core/mscs/testing/sample";
import { expect, test } from "vitest";
import { samplePairSnapshot } from "../mscs/testing/sample-pair.ts";
import { databaseFacts, databaseOf, followingLag, logNameOf } from "./database-model.ts";

const status: DatabaseStatus = {
  version: "15.8",
  isPrimary: true,
  startedAt: 0,
  dataDir: "/var/lib/postgresql/15/main",
  disk: { bytes: 100e9, freeBytes: 75e9 },
  databases: [{ name: "shop", owner: "shop", bytes: 2e9 }],
  connections: 12,
  connectionLimit: 97,
  transactions: 0,
  oldestTransaction: { seconds: 30, user: "shop", database: "shop" },
  lagBytes: null,
  isCurrent: true,
  pendingRestart: [],
  overrides: [],
};

function factsOf(primary: DatabaseStatus | null): Record<string, string> {
  const servers = [
    { node: "db-1", role: "primary", status: primary },
    { node: "db-2", role: "replica", status: { ...status, connections: 1 } },
  ];
  const facts = databaseFacts({ servers, transactionsPerSecond: 40 } as DatabaseView);
  return Object.fromEntries(facts.map(({ term, value }) => [term, value]));
}

test("the facts are the primary's, and never the replica's", () => {
  expect(factsOf(status)).toMatchObject({
    Connections: "12 of 97",
    "Data disk": expect.stringMatching(/^25.* used, 75.* free$/),
    "Oldest transaction": "30 s, by shop in shop",
  });
  expect(factsOf(null)).toEqual({});
});

test("a size that could not be read is not counted as nothing", () => {
  const unread = { name: "archive", owner: "shop", bytes: null };
  expect(factsOf({ ...status, databases: [...status.databases, unread] })["Size"]).toMatch(/^at least 2/);
  expect(factsOf({ ...status, databases: [unread] })["Size"]).toBe("unknown");
});

test("only a follower that streams has a known lag", () => {
  const states = ["streaming", "interrupted", "copying"] as const;
  const lags = states.map((state) => followingLag({ source: "old", state, lagBytes: 0 }));
  expect(lags).toEqual(["none", "unknown", "unknown"]);
});

test("Logs opens PostgreSQL's log, or else the first unit's", () => {
  const pairWith = (type: string) =>
    samplePairSnapshot({
      groups: [{ ...sampleGroup(), name: "sql", resources: [{ name: "db", type } as MscsResource] }],
    });
  const service = { name: "sql", units: ["exporter.service"] };
  expect(logNameOf(pairWith("replicatedPostgresql"), service)).toBe("postgresql:sql.db");
  expect(logNameOf(pairWith("genericService"), service)).toBe("exporter.service");
  expect(logNameOf(undefined, service)).toBe("exporter.service");
  expect(databaseOf(pairWith("postgresql"), "sql")).toBeUndefined();
});
