import { expect, it } from "vitest";
import { fromCommand, fromPgBackRest, readBackupTime } from "./last-backup.ts";

it.each([
  ["1700000000\n", 0, "ok"],
  ["\uFEFF2023-11-14T23:13:20+01:00\r\n", 0, "ok"],
  ["Reading the catalog\n2023-11-14 22:13:20+00\n\n", 0, "ok"],
  ["", 0, "none"],
  ["1700000000", 1, "failed"],
  ["1700000000000", 0, "unreadable"],
  ["2999-01-01", 0, "unreadable"],
  ["backup 7", 0, "unreadable"],
])("reads the output %j with exit code %d as %s", async (stdout, code, result) => {
  const report = await fromCommand(async () => ({ code, stdout, stderr: "" }), ["/bin/last"]);
  expect(report).toMatchObject({ result, at: result === "ok" ? 1.7e12 : null });
});

it("asks a pgBackRest that refuses root again, with its permission", async () => {
  const run = async (words: string[]) =>
    words.includes("PGBACKREST_ALLOW_ROOT=y")
      ? {
          code: 0,
          stdout: '[{"name":"main","backup":[],"db":[],"status":{"code":2,"message":"no valid backups"}}]',
          stderr: "",
        }
      : { code: 31, stdout: "", stderr: "must not be run as the root user" };
  const server = { systemId: "1", archiveCommand: "pgbackrest --stanza=main archive-push %p" };
  expect(await fromPgBackRest(run as never, server as never, null)).toMatchObject({ result: "none" });
});

it.each([
  ["2026-03-04T12:00:00Z", "2026-03-04T12:00:00.000Z"],
  ["2026-03-04T12:00:00,123456789+00:00", "2026-03-04T12:00:00.123Z"],
  ["2026-03-04 12:00:00.5+01", "2026-03-04T11:00:00.500Z"],
  ["2026-03-04 12:00:00 -0530", "2026-03-04T17:30:00.000Z"],
  ["2026-03-04 12:00:00 UTC", "2026-03-04T12:00:00.000Z"],
  ["2026-03-04 12:00:00 EST", "2026-03-04T17:00:00.000Z"],
  ["2026-03-04T12+00:00", "2026-03-04T12:00:00.000Z"],
  ["20260304T120000Z", "2026-03-04T12:00:00.000Z"],
  ["20260304T120000", new Date(2026, 2, 4, 12).toISOString()],
  ["20260304", "2026-03-04T00:00:00.000Z"],
  ["1772625600.25", "2026-03-04T12:00:00.250Z"],
])("reads %s", (line, expected) => expect(new Date(readBackupTime(line)).toISOString()).toBe(expected));

it.each(["20261304", "2026-03-04T25:00Z", "1772625600000", "yesterday"])("refuses %s", (line) =>
  expect(readBackupTime(line)).toBeNaN(),
);
