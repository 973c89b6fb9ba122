import { expect, it } from "vitest";
import {
  advanceChecksums,
  type ChecksumFacts,
  type ChecksumProgress,
  nextChecksumStep,
} from "./checksums.ts";
import type { DatabaseStatus } from "./messages.ts";
import type { ServerAnswer } from "./restart.ts";

const server = (node: string, status: Partial<DatabaseStatus>): ServerAnswer => ({
  node,
  status: { isPrimary: node === "db-1", startedAt: 9, lagBytes: 0, ...status } as DatabaseStatus,
  error: null,
});
const idle = { isRunning: false, percent: null, error: null };
const pair = (primary: boolean, replica: boolean, more: Partial<ChecksumFacts> = {}): ChecksumFacts => ({
  id: "data/sql",
  primary: server("db-1", { hasChecksums: primary }),
  replica: server("db-2", { hasChecksums: replica }),
  work: idle,
  startError: null,
  obstacle: null,
  isReplicaReady: true,
  ...more,
});
const fresh: ChecksumProgress = { attempts: {}, hasMoved: false };
const tried = (...starts: number[]): ChecksumProgress => ({ ...fresh, attempts: { "db-2": starts } });
const failed = { work: { ...idle, error: "no space" } };

it.each<[string, ChecksumFacts, ChecksumProgress, string]>([
  ["the replica goes first", pair(false, false), fresh, "enable"],
  ["an earlier job's error does not count", pair(false, false, failed), tried(9), "enable"],
  ["its own error does", pair(false, false, failed), tried(8), "failed"],
  ["an interrupted attempt is repeated", pair(false, false), tried(7, 8), "enable"],
  ["but not forever", pair(false, false), tried(6, 7, 8), "not-kept"],
  [
    "a replica that could not start is not stopped",
    pair(false, false, { startError: "typo" }),
    fresh,
    "unstartable",
  ],
  ["the move waits for the replica", pair(false, true, { isReplicaReady: false }), fresh, "wait"],
  ["the replica takes over", pair(false, true), tried(8), "move"],
  ["there is no second move", pair(false, true), { ...fresh, hasMoved: true }, "moved-back"],
  ["a primary with checksums stays", pair(true, false), fresh, "enable"],
  ["the end waits for the replica", pair(true, true, { isReplicaReady: false }), fresh, "wait"],
  ["both have them", pair(true, true), fresh, "enabled"],
])("%s", (_, ...[facts, progress, expected]) => {
  const step = nextChecksumStep(facts, progress);
  expect(step.kind === "finish" ? step.outcome.message?.code : step.kind).toBe(expected);
});

it("counts a repeated request as one attempt, and a failover as the move", () => {
  const facts = pair(true, false);
  expect(advanceChecksums(tried(9), facts, nextChecksumStep(facts, tried(9)))).toEqual({
    ...tried(9),
    hasMoved: true,
  });
});
