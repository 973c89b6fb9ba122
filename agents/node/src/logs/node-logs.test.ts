import type { NodePolicy } from "@bulkhead/core/plan";
import type { JournalPage } from "@bulkhead/protocol";
import { expect, it } from "vitest";
import { readNodeLogs } from "./node-logs.ts";

const groups = [{ name: "sql", resources: [{ name: "db", type: "replicatedPostgresql" }] }];
const policy = { service: "mscs", mscs: { witness: null, groups } } as NodePolicy;

const page = (times: number[], hasMore = false): JournalPage => ({
  entries: times.map((at) => ({ at, priority: 6, source: "postgres", message: "", isCut: false })),
  hasMore,
});

function read(pages: JournalPage[], lines: number, unit = "postgresql:sql.db") {
  const query = JSON.stringify({ units: [unit], lines, since: null, until: null });
  return readNodeLogs(query, policy, { readLog: async () => pages });
}

it("merges a server's files by time, and keeps the newest lines", async () => {
  expect((await read([page([1, 4]), page([2, 3])], 10)).data).toEqual(page([1, 2, 3, 4]));
  expect((await read([page([1, 4]), page([2, 3])], 3)).data).toEqual(page([2, 3, 4], true));
});

it("leaves no gap before a file that has more", async () => {
  expect((await read([page([1, 6]), page([4, 5], true)], 10)).data).toEqual(page([4, 5, 6], true));
});

it("refuses a server that the policy does not name", async () => {
  expect(await read([page([1])], 10, "postgresql:sql.other")).toMatchObject({ code: "refused" });
});
