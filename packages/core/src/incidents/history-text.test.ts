import { expect, test } from "vitest";
import { convergenceSentence, failoverClause, fenceSentence, periodSentence } from "./history-text.ts";

test.each([
  ["down", false, "web/http was down: no host takes new clients."],
  ["down", true, "web/http is down: no host takes new clients."],
  ["unknown", false, "The state of web/http was unknown: no host takes new clients."],
] as const)("a period that is %s names its service (ongoing: %s)", (state, isOngoing, text) => {
  expect(periodSentence("web/http", { state, reason: "no host takes new clients" }, isOngoing)).toBe(text);
});

test.each([
  ["db-1", "db-2", "online", "data/sql moved from db-1 to db-2"],
  ["db-1", "db-1", "online", "data/sql restarted on db-1"],
  [null, "db-1", "online", "data/sql started on db-1"],
  ["db-1", null, "offline", "data/sql stopped on db-1"],
  [null, null, "offline", "data/sql stopped"],
  ["db-1", null, "failed", "data/sql could not be brought online"],
  ["db-1", null, "running", "data/sql was interrupted on db-1"],
  ["db-1", "db-2", "running", "data/sql is moving from db-1 to db-2"],
  [null, "db-2", "running", "data/sql is starting on db-2"],
  [null, null, "running", "data/sql is starting"],
] as const)("a failover from %s to %s that is %s names its service", (...[from, to, outcome, text]) => {
  expect(failoverClause("data/sql", { from, to, outcome })).toBe(text);
});

test("a convergence names its cluster, and is in the past only once it has finished", () => {
  expect(convergenceSentence("web", "web-3 was lost", "done")).toBe("web converged because web-3 was lost.");
  expect(convergenceSentence("web", "web-3 joined", "running")).toBe(
    "web is converging because web-3 joined.",
  );
});

test.each([
  ["reboot", "success", "db-1 was reset."],
  ["off", "pending", "db-1 is being powered off."],
  ["other", "failed", "db-1 could not be fenced."],
])("fencing by %s with the status %s names the node", (action, status, text) => {
  expect(fenceSentence({ target: "db-1", action, status })).toBe(text);
});
