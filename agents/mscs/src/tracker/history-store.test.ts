import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parsed } from "@bulkhead/protocol";
import { createStateFile, silentLogger } from "@bulkhead/runtime";
import { ManualClock } from "@bulkhead/runtime/testing/manual-clock";
import { expect, it, onTestFinished } from "vitest";
import { createHistoryStore } from "./history-store.ts";

it("adds the events to the finished and open failovers that agent 0.4 stored", () => {
  const stateDir = mkdtempSync(join(tmpdir(), "bulkhead-history-"));
  onTestFinished(() => rmSync(stateDir, { recursive: true }));
  const step = { at: 5, node: "db-2", text: "db was promoted to primary" };
  const history = (steps: object[]) => ({
    records: [{ id: "sql 1", group: "sql", steps }],
    open: { sql: { startedAt: 5, isSure: true, steps } },
    groups: {},
    resets: {},
  });
  createStateFile(join(stateDir, "failovers.json"), parsed).write(history([step]));
  const store = createHistoryStore({ node: "db-2", stateDir, clock: new ManualClock(), log: silentLogger });
  expect(store.load()).toMatchObject(history([{ ...step, event: { code: "promoted", subject: "db" } }]));
});
