/** The doctor's advice on PgBouncer's pool modes. */
import { expect, it } from "vitest";
import { type PoolAnswer, type PoolReport, unpausedNotes } from "../pools/index.ts";
import { poolRisks, type ServerSessions } from "./pools.ts";

const place = { kind: "wlbs", name: "web" } as const;
const address = "192.0.2.50";
const settings = { sockets: null, finishS: 2, longTransactions: "wait", maxPauseS: 30 } as const;

function answer(
  node: string,
  state: "pausable" | "session-mode",
  more: Partial<PoolReport> = {},
): PoolAnswer {
  const pooler = { node, cluster: "web", socket: null, addresses: [address], settings };
  return { pooler, report: { databases: [{ name: "shop", state }], waitLimitMs: 0, ...more } };
}

const found = (answers: PoolAnswer[], servers: ServerSessions[] = []): string[] =>
  poolRisks(place, answers, servers).map(({ severity, code }) => `${severity} ${code}`);

it("says nothing about session mode, nor about settings that matter only in a pause", () => {
  const answers = [
    answer("web-1", "session-mode", { hasMinimum: true, waitLimitMs: 1_000 }),
    answer("web-2", "session-mode"),
  ];
  expect([found(answers), unpausedNotes(answers)]).toEqual([[], []]);
});

it("names a machine that pools by session while another pools the same database by transaction", () => {
  const answers = [answer("web-1", "pausable"), answer("web-2", "session-mode")];
  expect(found(answers)).toEqual(["warning pool-not-pausable", "note transaction-pooling"]);
  expect(unpausedNotes(answers)).toEqual([expect.stringContaining("Not paused on web-2")]);
});

it("warns of session state only on a connection that clients share", () => {
  const answers = [answer("web-1", "pausable", { sharedServers: [{ database: "shop", address, pid: 7 }] })];
  const lockOn = (server: string, pid: number): ServerSessions[] => [
    { addresses: [server], connections: [{ pid, state: "advisory-lock" }] },
  ];
  expect(found(answers, lockOn(address, 8))).toEqual(["note transaction-pooling"]);
  expect(found(answers, lockOn("192.0.2.51", 7))).toEqual(["note transaction-pooling"]);
  expect(poolRisks(place, answers, lockOn(address, 7))).toMatchObject([
    {
      code: "pool-session-state",
      severity: "warning",
      evidence: ["web-1: 1 idle server connection with an advisory lock outside a transaction."],
    },
  ]);
});
