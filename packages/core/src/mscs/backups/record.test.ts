import { expect, it } from "vitest";
import { type BackupOutcome, dueBackupWork, newBackupRecord, withBackupOutcome } from "./record.ts";

const passed: BackupOutcome = {
  job: "a",
  startedAt: 10,
  at: 20,
  hasBackedUp: true,
  testMs: 5,
  failure: null,
  isCanceled: false,
};
const failed = (job: string, isTestVerdict: boolean): BackupOutcome => ({
  ...passed,
  job,
  hasBackedUp: false,
  testMs: null,
  failure: { message: "No.", isTestVerdict },
});

it("ignores a job that began before the data was replaced", () => {
  const record = newBackupRecord("r", 15);
  expect(withBackupOutcome(record, passed)).toEqual(record);
});

it("waits longer after each failed job, and counts a job once", () => {
  const once = withBackupOutcome(newBackupRecord("r"), failed("a", false));
  expect(withBackupOutcome(once, failed("a", false))).toEqual(once);
  expect([once.retryAt, withBackupOutcome(once, failed("b", false)).retryAt]).toEqual([60_020, 240_020]);
  expect([dueBackupWork(once, 7, 60_019), dueBackupWork(once, 7, 60_020)]).toEqual([
    null,
    { hasBackup: true, hasTest: true },
  ]);
});

it("keeps a test's verdict until a test passes", () => {
  const record = withBackupOutcome(newBackupRecord("r"), failed("a", true));
  expect(withBackupOutcome(record, { ...passed, job: "b", testMs: null }).testFailure?.job).toBe("a");
  expect(withBackupOutcome(record, { ...passed, job: "b" }).testFailure).toBeNull();
});

it("does not start a canceled job again at once", () => {
  const canceled = { ...passed, hasBackedUp: false, testMs: null, isCanceled: true };
  expect(dueBackupWork(withBackupOutcome(newBackupRecord("r"), canceled), 7, 1_000)).toBeNull();
});
