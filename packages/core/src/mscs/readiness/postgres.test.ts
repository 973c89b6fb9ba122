import { describe, expect, it } from "vitest";
import { setupGaps } from "../checks/catalog.ts";
import { gapText } from "../checks/check.ts";
import { prerequisiteChecks } from "../checks/prerequisites.ts";
import { sampleCommon, sampleGroup, samplePair } from "../testing/sample.ts";
import { samplePostgres as plain } from "../testing/sample-facts.ts";
import type { MscsResource } from "../types.ts";
import type { PostgresFacts } from "./facts.ts";
import { postgresProblems } from "./postgres-problems.ts";
import { uncomparedServers } from "./postgres-servers.ts";
import { reportedSetting } from "./postgres-settings.ts";

type Change = Partial<PostgresFacts>;
type Case = [primary: Change, standby: Change | null, expected: RegExp];

/** A standby of null has a released agent. */
function judge(type: string, primary: Change, standby: Change | null): string {
  const resources = [
    { ...sampleCommon("ip"), type: "ipAddress", address: "10.0.0.50" },
    { ...sampleCommon("db"), type, synchronous: true },
  ] as MscsResource[];
  const policy = samplePair({ groups: [sampleGroup({ resources })] });
  const reports = [{ isPrimary: true, ...primary }, standby].map((change, index) => ({
    node: `db-${index + 1}`,
    readiness: {
      lacks: [],
      services: [],
      mentions: [],
      ...(change && { postgres: [{ ...plain, ...change }] }),
    },
  }));
  return [
    ...setupGaps({ policy, reports }, prerequisiteChecks).map((item) => `${item.severity}: ${gapText(item)}`),
    ...postgresProblems(policy, reports).map(({ code, message, fix }) => `${code}: ${message} ${fix}`),
  ].join("\n");
}

const set = (written: Record<string, string>): Change => ({
  settings: Object.fromEntries(
    Object.entries(written)
      .map(([name, value]) => [name, reportedSetting(name, value)])
      .filter(([, value]) => value !== null),
  ),
});
const rules = (kind: string, ...digests: string[]): Change => ({
  rules: { ...plain.rules, [kind]: digests.map((digest, index) => ({ digest, at: `f:${index + 1}` })) },
});
const issued = (id: string, isSelfSigned = false): Change => ({
  certificate: { issuer: id, authorities: [id], isSelfSigned },
});
const citext = (isPresent: boolean): Change => ({
  requirements: [{ kind: "library", name: "citext", isPresent }],
});
const slot = (more = {}): Change => ({
  slots: [{ name: "cdc", isActive: true, isFailover: false, isSynced: false, ...more }],
});
const syncing = set({ sync_replication_slots: "on", hot_standby_feedback: "on" });
const nothing = /^$/;

describe.each(["postgresql", "replicatedPostgresql"])("%s", (type) => {
  it.each<Case>([
    [set({ shared_buffers: "8GB", log_statement: "all", "auto_explain.log_analyze": "on" }), {}, nothing],
    [set({ timezone: "Etc/UTC", datestyle: "ISO, MDY", fsync: "true", lc_time: "C.UTF-8" }), {}, nothing],
    [set({ lock_timeout: "1min" }), set({ lock_timeout: "60000" }), nothing],
    [{}, set({ max_connections: "200", ssl: "on", wal_level: "logical" }), nothing],
    [set({ ssl: "on" }), null, nothing],
    [set({ ssl: "on" }), { isPrimary: true }, nothing],
    [set({ ssl: "yes" }), {}, /^error: db-2 .*ssl is 'off' on db-2, but 'on' on db-1/],
    [set({ timezone: "Europe/Oslo" }), {}, /^error.*timezone/],
    [{}, set({ statement_timeout: "5s" }), /^error.*statement_timeout/],
    [set({ wal_level: "logical" }), {}, /^error.*wal_level/],
    [
      set({ shared_preload_libraries: "a, b, auto_explain" }),
      set({ shared_preload_libraries: "$libdir/b.so,a" }),
      nothing,
    ],
    [set({ shared_preload_libraries: "pg_cron" }), {}, /^error.*pg_cron/],
    [
      set({ archive_mode: "on", archive_command: "x" }),
      set({ archive_mode: "on" }),
      /^error.*empty on db-2, but set on/,
    ],
    [set({ "app.key": "x" }), {}, /^error.*app.key is set only on db-1/],
    [set({ fsync: "0" }), null, /^error: db-1 can lose commits.*fsync is off/],
    [rules("hba", "a", "b"), rules("hba", "a"), /^error.*pg_hba.*only db-1 has the rule at f:2/],
    [rules("hba", "a", "b"), rules("hba", "b", "a"), /^error.*order/],
    [{}, rules("ident", "a"), /^error.*pg_ident.*only db-2/],
    [rules("replication", "a"), {}, /^warn:/],
    [issued("a:1"), issued("a:"), nothing],
    [issued("a:1"), issued("a:2"), /^error.*another CA/],
    [issued("a:1", true), issued("b:2", true), /^warn:/],
    [{ clientAuthorities: ["a"] }, { clientAuthorities: [] }, /^error.*ssl_ca_file/],
    [citext(true), citext(false), /^error.*citext is missing on db-2/],
    [citext(false), citext(false), nothing],
    [{ versions: { glibc: "2.36" } }, { versions: { glibc: "2.41" } }, /^error.*collation/],
    [{ unloggedIn: ["shop"] }, null, /^unlogged-tables.*shop/],
    [{ isArchivingFailing: true }, {}, /^archiving-failing/],
    [{ commitModes: [{ scope: "role a", value: "off" }] }, {}, /^commits-not-durable.*role a/],
  ])("judges %j and %j", (a, b, expected) => expect(judge(type, a, b)).toMatch(expected));
});

it.each<Case>([
  [set({ max_connections: "200" }), {}, /^replica-limit-lower.*100 on db-2/],
  [{}, set({ synchronous_commit: "local" }), /^error: db-2 can lose commits/],
  [slot(), {}, /^replication-slot.*stays behind/],
  [{}, slot(), /^replication-slot.*db-2 keeps WAL/],
  [slot({ isFailover: true }), {}, /Turn on sync_replication_slots and hot_standby_feedback/],
  [slot({ isFailover: true }), syncing, /not synchronized to db-2/],
  [slot({ isFailover: true }), { ...syncing, ...slot({ isSynced: true }) }, nothing],
  [
    slot({ isFailover: true }),
    { ...syncing, ...slot({ isFailover: true }) },
    /^.*that name.*drop it on db-2.*$/,
  ],
])("judges %j and the replica %j", (a, b, expected) =>
  expect(judge("replicatedPostgresql", a, b)).toMatch(expected),
);

it.each<Case>([
  [set({ max_connections: "200" }), {}, /^error.*max_connections/],
  [{ ...set({ max_connections: "200" }), sharedSettings: ["max_connections"] }, {}, nothing],
  [set({ listen_addresses: "*" }), {}, /^error.*listen_addresses/],
  [set({ listen_addresses: "*" }), set({ listen_addresses: "10.0.0.2, 10.0.0.50" }), nothing],
  [slot(), {}, nothing],
  [slot({ isActive: false }), {}, /^replication-slot.*keeps WAL/],
])("judges %j and %j on a shared disk", (a, b, expected) =>
  expect(judge("postgresql", a, b)).toMatch(expected),
);

it.each([
  ["has no facts yet", { postgres: [] }, 1],
  ["still reports its former role", { postgres: [{ ...plain, isPrimary: true }] }, 1],
  ["has reported", { postgres: [plain] }, 0],
  ["has a released agent", {}, 0],
])("counts a comparison as missing or not if the replica %s", (_, standby, missing) => {
  const resources = [{ ...sampleCommon("db"), type: "replicatedPostgresql" }] as MscsResource[];
  const reports = [{ postgres: [{ ...plain, isPrimary: true }] }, standby].map((facts, index) => ({
    node: `db-${index + 1}`,
    readiness: { lacks: [], services: [], mentions: [], ...facts },
  }));
  expect(uncomparedServers(samplePair({ groups: [sampleGroup({ resources })] }), reports)).toHaveLength(
    missing,
  );
});
