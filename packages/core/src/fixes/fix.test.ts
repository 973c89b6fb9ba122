import { expect, it } from "vitest";
import { asFix, fixBy, fixTo, fixWith } from "./fix.ts";
import { describeAction, type FixAction } from "./fix-action.ts";

const db = { kind: "resource", cluster: "data", group: "sql", resource: "db" } as const;
const online = { kind: "group", verb: "online", cluster: "data", group: "queue" } as const;
const job = "5e2b004b-0000-4000-8000-000000000000";

it.each<[FixAction, string, string]>([
  [online, "mscs online data:queue", "Bring data/queue online"],
  [{ ...db, verb: "clear" }, "mscs clear data:sql/db", "Clear the failures of db"],
  [
    { kind: "pair", verb: "maintenanceOff", cluster: "data" },
    "mscs maintenance data off",
    "Exit maintenance mode",
  ],
  [{ kind: "node", verb: "resume", cluster: "data", node: "db-2" }, "mscs resume data:db-2", "Resume db-2"],
  [{ kind: "host", verb: "start", cluster: "web", host: null }, "wlbs start web", "Start all hosts"],
  [{ kind: "job", verb: "resume", job, needs: "deploy" }, "jobs resume 5e2b004b", "Resume the job"],
  [
    { kind: "rule", verb: "enable", cluster: "web", host: "web-1", rule: "http", target: "[fd00::1]:80" },
    "wlbs enable web:web-1 '[fd00::1]:80'",
    "Enable web/http on web-1",
  ],
  [
    { kind: "testContact", contact: "Bo's $team" },
    String.raw`alerts test 'Bo'\''s $team'`,
    "Send a test to Bo's $team",
  ],
])("%j has a command and a label", (action, command, label) => {
  expect(describeAction(action)).toMatchObject({ command: `bulkhead ${command}`, label });
});

it("a fix that is only a command needs no advice beside its button", () => {
  expect(fixTo("start it", online)).toEqual({
    fix: "To start it, run bulkhead mscs online data:queue.",
    repair: { advice: null, actions: [online] },
  });
});

it("both forms keep the condition before a dangerous step", () => {
  const off = { kind: "node", verb: "confirmOff", cluster: "data", node: "DB-1" } as const;
  expect(fixWith`Verify that ${"DB-1"} is off, and only then ${off}. ${online}.`).toEqual({
    fix: "Verify that DB-1 is off, and only then run bulkhead mscs confirm-off data:DB-1 --yes. Run bulkhead mscs online data:queue.",
    repair: {
      advice: "Verify that DB-1 is off, and only then confirm that DB-1 is off. Bring data/queue online.",
      actions: [off, online],
    },
  });
});

it("a fix without actions replaces the buttons of an earlier one", () => {
  expect({ ...fixTo("start it", online), ...asFix("Wait.") }).toEqual({ fix: "Wait." });
});

it("a refusal's fix has its command, and its advice has the button instead", () => {
  expect(fixBy("Start it first", online)).toEqual({
    fix: "Start it first: bulkhead mscs online data:queue",
    repair: { advice: "Start it first.", actions: [online] },
  });
});
