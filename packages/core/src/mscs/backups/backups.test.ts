import { expect, it } from "vitest";
import { sampleGroup } from "../testing/sample.ts";
import { isUpgradeOfStanza, lastBackupIn } from "./pgbackrest.ts";
import { backupState } from "./state.ts";
import { walGap } from "./wal.ts";

/** "2:1:A" is segment A of log 1 on timeline 2. */
const wal = (short: string): string =>
  short.includes(":")
    ? short
        .split(":")
        .map((part) => part.padStart(8, "0"))
        .join("")
    : short;
const moved = { current: wal("3:1:2"), history: "1\t1/A0\tno recovery target specified\n" };

it.each<[string, object, string, string | null]>([
  ["across a log's end", {}, "1:0:FF 1:1:0 1:1:1", null],
  ["a missing segment", {}, "1:0:FF 1:1:1", `${wal("1:1:0")} is missing`],
  ["an archiver that discards", {}, "1:0:FF 1:1:0", `${wal("1:1:1")} is missing`],
  ["an archiver that is behind", { waiting: wal("1:1:0") }, "1:0:FF", null],
  ["the backup's own segment", { current: wal("1:0:FF") }, "", `${wal("1:0:FF")} is missing`],
  ["a move", moved, "1:0:FF 3:1:0 3:1:1 00000003.history", null],
  ["a move without its history", moved, "1:0:FF 3:1:0 3:1:1", "00000003.history is missing"],
  [
    "a segment of the abandoned timeline",
    moved,
    "1:0:FF 1:1:0 3:1:1 00000003.history",
    `${wal("3:1:0")} is missing`,
  ],
  [
    "a restore to before the backup",
    { ...moved, history: "1\t0/5000000\tbefore" },
    "1:0:FF",
    "the last backup is from a timeline that the database has left",
  ],
])("checks the WAL: %s", (_, ...[change, files, expected]) => {
  const server = { segmentBytes: 2 ** 24, current: wal("1:1:2"), waiting: null, history: "", ...change };
  expect(
    walGap({ start: wal("1:0:FF"), stop: wal("1:0:FF") }, server, new Set(files.split(" ").map(wal))),
  ).toBe(expected);
});

const ok = { code: 0, message: "ok" };
const backup = {
  label: "F",
  database: { id: 1, "repo-key": 1 },
  timestamp: { stop: 100 },
  archive: { start: "A", stop: "B" },
};
const db = { id: 1, "repo-key": 1, version: "15", "system-id": "ID1" };

it.each([
  [{}, "ok"],
  [{ backup: [] }, "none"],
  [{ backup: [], db: [] }, "none"],
  [{ backup: [{ ...backup, error: true }] }, "failed"],
  // As numbers, the two identifiers would be equal.
  [{ db: [{ ...db, "system-id": "ID2" }] }, "foreign"],
  [
    {
      db: [
        { ...db, "system-id": "ID2" },
        { ...db, id: 2 },
      ],
    },
    "none",
  ],
  [
    {
      repo: [
        { key: 1, status: ok },
        { key: 2, status: { code: 99, message: "refused" } },
      ],
    },
    "unreadable",
  ],
])("reads the stanza %j as %s", (change, result) => {
  const json = JSON.stringify([
    { name: "sql", status: ok, db: [db], backup: [backup], ...change },
  ]).replaceAll(/"ID(.)"/g, "758000000000000000$1");
  expect(lastBackupIn(json, "7580000000000000001").report.result).toBe(result);
});

it.each([
  [17, "1:5:A", true],
  [17, "1:0:2", false],
  [15, "1:5:A", false],
])("version %i at the segment %s is an upgrade of the stanza's database: %s", (major, current, expected) => {
  const archive = [{ database: backup.database, id: "15-1", max: wal("3:5:8") }];
  const json = JSON.stringify([{ name: "sql", status: ok, db: [db], backup: [backup], archive }]);
  expect(isUpgradeOfStanza(json, { major, current: wal(current) })).toBe(expected);
});

it("calls a backup old after eight days", () => {
  const after = (days: number) =>
    backupState(sampleGroup(), { result: "ok", at: 0, text: "" }, days * 86_400_000).state;
  expect([after(7.9), after(8.1)]).toEqual(["ok", "old"]);
});
