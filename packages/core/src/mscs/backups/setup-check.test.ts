import { expect, it } from "vitest";
import type { Repository } from "../../fleet/index.ts";
import { type BackupSetup, backupSetupFindings, backupSetupRefusals } from "./setup-check.ts";
import { newerStanza } from "./stanzas.ts";

const gb = 2 ** 30;

function findings({
  versions = ["2.55.1", "2.55.1", "2.55.1"] as (string | null)[],
  freeGb = 100,
  endpoint = "",
  hasTests = true,
}) {
  const repository = {
    machine: { node: "witness-1" },
    directory: "/srv",
    keepDays: 14,
    s3: endpoint ? { endpoint } : null,
  } as Repository;
  const machines = ["witness-1", "db-1", "db-2"].map((node, index) => ({
    node,
    version: versions[index] ?? null,
    disk: index === 0 && !endpoint ? { bytes: 200 * gb, freeBytes: freeGb * gb } : null,
  }));
  return backupSetupFindings({ repository, machines, dataBytes: 10 * gb, hasTests })
    .map(({ severity, message }) => `${severity === "error" ? "error" : "warning"}: ${message}`)
    .join();
}

it.each([
  [{}, /^$/],
  [{ versions: [null, "2.45", "2.45"] }, /^$/],
  [{ versions: ["2.55.0", "2.55.1", "2.55.1"] }, /^error: .* witness-1 has 2.55.0, db-1 has 2.55.1/],
  [{ versions: ["2.37", "2.37", "2.37"] }, /^error: .*cannot restore with pgBackRest 2.37/],
  [{ versions: ["2.45", "2.45", "2.45"], endpoint: "192.0.2.9:9000" }, /^error: .*IP addresses/],
  [{ versions: ["2.45", "2.45", "2.45"], endpoint: "s3.example.com" }, /^$/],
  [{ endpoint: "192.0.2.9" }, /^$/],
  [{ freeGb: 12 }, /^error: .*the first backup and its test/],
  [{ freeGb: 12, hasTests: false }, /^warning: .*14 days/],
  [{ freeGb: 25 }, /^warning: .*14 days/],
])("judges the setup %j", (setup, expected) => {
  expect(findings(setup)).toMatch(expected);
});

it.each<[Partial<BackupSetup>, string[]]>([
  [{}, []],
  [
    { unanswered: [{ node: "db-2", why: "timeout" }] },
    ["warn: db-2 could not be checked for the backups of data/sql"],
  ],
  [{ isSizeKnown: false }, ["warn: The room for the backups of data/sql could not be checked"]],
])("warns of a check that could not run, and refuses nothing for it: %j", (change, expected) => {
  const repository = {
    cluster: "data",
    group: "sql",
    machine: { node: "witness-1" },
    s3: null,
  } as Repository;
  const setup = { repository, machines: [], unanswered: [], dataBytes: 0, isSizeKnown: true, hasTests: true };
  const refusals = backupSetupRefusals({ ...setup, ...change });
  expect(refusals.map(({ severity, message }) => `${severity}: ${message}`)).toEqual(expected);
});

it("proposes the stanza with the newest backup", () => {
  const stanzas = [
    { name: "data-sql", lastBackupAt: 1 },
    { name: "moved", lastBackupAt: 2 },
  ];
  expect([
    newerStanza("data-sql", stanzas),
    newerStanza("moved", stanzas),
    newerStanza("data-sql", []),
  ]).toEqual(["moved", null, null]);
});
