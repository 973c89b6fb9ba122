import { expect, test } from "vitest";
import { auditCondition } from "./other-states.ts";

test.each([
  ["wlbs.rule", { to: "enabled, failing" }, "warn Probe fails"],
  ["wlbs.rule", { from: "enabled, failing", to: "enabled" }, "ok Probe passes"],
  ["wlbs.rule", { from: "disabled", to: "enabled" }, "ok Enabled"],
  ["wlbs.state", { to: "stopped" }, "off Stopped"],
  ["mscs.group-state", { to: { state: "partial" } }, "warn Partly online"],
  ["mscs.failover", { cause: "node-lost", to: "db-2" }, "warn Failed over"],
  ["node.offline", {}, "warn Offline"],
  ["node.event", { kind: "agent.warning" }, "warn Warning"],
  ["people.set-role", { to: "viewer" }, "ok Done"],
])("the audit record %s %j is shown as %s", (action, detail, expected) => {
  const { role, word } = auditCondition({ action, outcome: "done", detail });
  expect(`${role} ${word}`).toBe(expected);
});
