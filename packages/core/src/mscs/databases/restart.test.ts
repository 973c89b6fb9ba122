import { expect, it } from "vitest";
import type { DatabaseStatus } from "./messages.ts";
import {
  chooseTakeover,
  judgeStandbyRestart,
  judgeTakeover,
  planRestart,
  type StandbyRestart,
} from "./restart.ts";

const id = "data/sql";
const server = (node: string, status: Partial<DatabaseStatus> | null) => ({
  node,
  status: status && ({ startedAt: 1, isCurrent: true, pendingRestart: [], ...status } as DatabaseStatus),
  error: null,
});
const due = { pendingRestart: ["max_connections"] };

it.each([
  ["the primary is due", due, {}, { move: { to: "db-2" }, startedAt: { "db-2": 1 } }],
  ["only the replica is due", {}, due, { move: null, startedAt: { "db-2": 1 } }],
  ["the primary is silent", null, due, { result: "blocked" }],
  ["the replica is silent", due, null, { result: "blocked" }],
])("plans a restart when %s", (...[, first, second, expected]) => {
  const request = {
    id,
    primary: "db-1",
    isDue: (status: DatabaseStatus) => status.pendingRestart.length > 0,
  };
  const servers = [server("db-1", first), server("db-2", second)];
  const choice = chooseTakeover(request, servers);
  expect("result" in choice ? choice : planRestart(request, servers, choice.move)).toMatchObject(expected);
});

const failed = { node: "db-2", state: "failed" } as const;
const reverted = server("db-2", { startedAt: 2, isCurrent: false });

it.each<[string, Partial<StandbyRestart>, string | undefined, string | null]>([
  ["is back", { server: server("db-2", { startedAt: 2 }) }, undefined, null],
  ["has not stopped yet", { server: server("db-2", {}) }, "blocked", "server"],
  ["is down", {}, "harmed", "server"],
  ["is unreachable", { isOnline: false }, "blocked", "server"],
  ["has failed to start", { instance: failed }, "harmed", null],
  ["is back with its previous settings", { server: reverted }, "harmed", "cause"],
  ["lacks settings that it lacked before", { server: reverted, wasOutdated: true }, undefined, null],
])("judges a standby that %s", (...[, change, result, awaits]) => {
  const restart = { id, startedAt: 1, wasOutdated: false, isOnline: true, instance: undefined };
  const verdict = judgeStandbyRestart({ ...restart, server: server("db-2", null), ...change });
  expect([verdict.halt?.result, verdict.awaits]).toEqual([result, awaits]);
});

it("ends a takeover only when a report shows the new primary", () => {
  const judge = (primary: string | null) =>
    judgeTakeover({ id, to: "db-2", primary }, { state: "done", message: "" });
  expect(judge(null)).toMatchObject({ hasEnded: false, halt: { result: "blocked" } });
  expect(judge("db-2")).toEqual({ hasEnded: true, halt: null });
});
