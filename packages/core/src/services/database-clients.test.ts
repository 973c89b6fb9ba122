import { expect, it } from "vitest";
import { render } from "../fleet/index.ts";
import type { PostgresFacts } from "../mscs/index.ts";
import {
  sampleCommon,
  sampleGroup,
  sampleGroupView,
  samplePair,
  sampleView,
} from "../mscs/testing/sample.ts";
import { samplePostgres } from "../mscs/testing/sample-facts.ts";
import { judgeGroup } from "./group.ts";

const blocker = { pid: 7, user: "app", application: "a\u001b[2J", isIdle: true, transactionS: 60 };
const lockQueue = { blocker, database: "shop", sessions: 6, waitS: 12 };

/** db-1 runs the group. */
function judge(facts: Partial<PostgresFacts>, { from = "db-1", type = "replicatedPostgresql" } = {}) {
  const group = sampleGroup({ resources: [{ ...sampleCommon("db"), type }] } as never);
  const postgres = [{ ...samplePostgres, group: group.name, resource: "db", ...facts }];
  const nodes = ["db-1", "db-2"].map((node) => ({
    node,
    isFresh: true,
    ageMs: 0,
    ...(node === from && { postgres }),
  }));
  const view = sampleView({ groups: [sampleGroupView()] });
  const verdict = judgeGroup(samplePair({ groups: [group] }), group, {
    view,
    nodes,
    failovers: [],
    isOperationRunning: false,
  });
  return { ...verdict, ...render(verdict.message) };
}

it("is degraded while sessions wait for a lock, and names the blocker", () => {
  expect(judge({}).state).toBe("up");
  expect(judge({ lockQueue })).toMatchObject({
    state: "degraded",
    cause: "lock-waits",
    affectsClients: true,
    reason: expect.stringMatching(/^6 sessions in shop .* process 7 \(user app, application "a\\.*\[2J"/),
    fix: expect.stringContaining("bulkhead database activity data/sql"),
  });
  expect(judge({ lockQueue }, { type: "postgresql" }).fix).toContain("pg_terminate_backend(7)");
});

it("ignores what the former primary has last seen", () => {
  expect(judge({ lockQueue }, { from: "db-2" }).state).toBe("up");
});

it("is not up while it takes no writes", () => {
  expect(judge({ readOnly: { databases: ["shop"], total: 3, by: "ALTER SYSTEM" } })).toMatchObject({
    state: "degraded",
    cause: "read-only",
    reason: "writes to shop and 2 more fail, because default_transaction_read_only is on",
    fix: "In psql on db-1, run: ALTER SYSTEM RESET default_transaction_read_only; SELECT pg_reload_conf();",
  });
});
