import { expect, it } from "vitest";
import type { StoredBackup } from "./archive.ts";
import type { Mark } from "./messages.ts";
import { segmentName } from "./timelines.ts";
import { backupToTest, judgeStagedCopy } from "./verification.ts";

const backup = (timeline: number, position: string): StoredBackup =>
  ({ label: position, position, lastSegment: segmentName(timeline, 0, 2 ** 24) }) as StoredBackup;
const mark = { point: "bulkhead-0-500-ab", systemId: "7", timeline: 2, history: "1\t0/200\n" } as Mark;

it.each([
  ["8", [backup(1, "0/100")], "other-database"],
  ["7", [], "no-backup"],
  ["7", [backup(1, "0/100"), backup(2, "0/500"), backup(2, "0/501")], "0/500"],
  ["7", [backup(1, "0/200")], "0/200"],
  ["7", [backup(2, "0/501")], "backup-after-mark"],
  ["7", [backup(1, "0/100"), backup(1, "0/900")], "timeline-left"],
])("chooses the backup to test, case %#", (systemId, backups, expected) => {
  const choice = backupToTest({ systemId, backups }, mark);
  expect("backup" in choice ? choice.backup.label : choice.refusal.code).toBe(expected);
});

const [whole, removed] = [true, false].map((hasFiles) => [{ oid: "5", name: "shop", hasFiles }]);

it.each([
  { replayed: "0/10", at: 1, expected: "wrong-end" },
  { replayed: "0/11", at: 1, expected: 0 },
  { replayed: "0/20", at: 1, dropping: whole, expected: 1 },
  { replayed: "0/21", at: 1, expected: "wrong-end" },
  { replayed: "0/20", at: 1, dropping: removed, expected: "files-removed" },
  { replayed: "0/20", at: null, dropping: removed, expected: 0 },
])("judges the staged copy %j", ({ replayed, at, dropping = [], expected }) => {
  const verdict = judgeStagedCopy(
    { replayed, dropping },
    { at, target: { position: 0x10 }, end: { limit: 0x20 } },
  );
  expect("revived" in verdict ? verdict.revived.length : verdict.refusal.code).toBe(expected);
});
