/** The package's nightly backup, with a stand-in for the command that writes the file. */
import { spawnSync } from "node:child_process";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";

const script = path.join(import.meta.dirname, "debian/nightly-backup");
const [old, recent, foreign] = [
  "controller-20200101T031500Z.backup",
  "controller-20200102T031500Z.backup",
  "mine.backup",
];
let work = "";
let directory = "";

beforeEach(() => {
  work = fs.mkdtempSync(path.join(os.tmpdir(), "bulkhead-nightly-"));
  directory = path.join(work, "the backups");
  fs.mkdirSync(directory);
  for (const [name, days] of [
    [old, 14.1],
    [recent, 13.9],
    [foreign, 100],
  ] as const) {
    const at = new Date(Date.now() - days * 86_400_000);
    fs.writeFileSync(path.join(directory, name), "");
    fs.utimesSync(path.join(directory, name), at, at);
  }
});
afterEach(() => fs.rmSync(work, { recursive: true }));

function backUp(exitCode: number): number | null {
  fs.writeFileSync(path.join(work, "bulkhead"), `#!/bin/sh\necho "$5" >"$3"\nexit ${exitCode}\n`, {
    mode: 0o755,
  });
  const env = { PATH: `${work}:${process.env["PATH"]}` };
  return spawnSync("sh", [script, directory, "/passphrase"], { env }).status;
}

/** Adds backups that are newer than `recent` by name, and were written that many days ago. */
function addLater(count: number, days: number): string[] {
  const at = new Date(Date.now() - days * 86_400_000);
  return Array.from({ length: count }, (_, index) => {
    const name = `controller-202002${10 + index}T031500Z.backup`;
    fs.writeFileSync(path.join(directory, name), "");
    fs.utimesSync(path.join(directory, name), at, at);
    return name;
  });
}

it("keeps the newest 14 backups, whatever their age", () => {
  const later = addLater(14, 100);
  expect(backUp(0)).toBe(0);
  expect(fs.readdirSync(directory).sort()).toEqual([recent, ...later.slice(1), expect.any(String), foreign]);
});

it("adds a private file, and deletes only its own old backups and leftovers", () => {
  const later = addLater(13, 1);
  fs.writeFileSync(path.join(directory, `${old}.partial`), "");
  expect(backUp(0)).toBe(0);
  const files = fs.readdirSync(directory).sort();
  expect(files).toEqual([
    recent,
    ...later,
    expect.stringMatching(/^controller-\d{8}T\d{6}Z\.backup$/),
    foreign,
  ]);
  const added = path.join(directory, files.at(-2) ?? "");
  expect([fs.readFileSync(added, "utf8"), fs.statSync(added).mode & 0o777]).toEqual(["/passphrase\n", 0o600]);
});

it("deletes nothing, and leaves no file, if the backup fails", () => {
  expect(backUp(1)).toBe(1);
  expect(fs.readdirSync(directory).sort()).toEqual([old, recent, foreign]);
});
