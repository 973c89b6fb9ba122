/** The step text for each Pacemaker event. */
import { expect, it } from "vitest";
import { withStepEvents } from "../../stored/failover-steps.ts";
import { readAlertLine } from "../pacemaker/alerts.ts";
import { addAlertSteps, addStep } from "./steps.ts";

const resources = new Map([["sql.app", "app"]]);

/** `event` holds the task, exit code, status and text of an alert for resource sql.app. */
function told(event: string): string[] {
  const alert = readAlertLine(
    `1\t1795415901.430000\tresource\t7\tn1\tsql.app\t${event.split(" ", 3).join("\t")}\t${event.split(" ").slice(3).join(" ")}`,
  );
  if (alert === null) throw new Error("The line is not one of an alert.");
  return addAlertSteps([], [alert], { resources, from: "n1" }).map(({ text }) => text);
}

it.each([
  ["start 0 0 ok", "app is online"],
  ["start 1 0 no disk", "app failed to start: no disk"],
  ["stop 1 0 busy", "app failed to stop: busy"],
  ["monitor 7 0 not running", "app failed its health check: not running"],
  ["asyncmon 1 0 error", "A failure of app was simulated"],
])("describes %s", (event, text) => {
  expect(told(event)).toEqual([text]);
});

it("ignores canceled operations and passing checks", () => {
  expect(told("monitor 1 1 Cancelled")).toEqual([]);
  expect(told("monitor 0 0 ok")).toEqual([]);
});

it("lists a change that a view shows late only once, but keeps one that happened twice", () => {
  const timesOf = (...steps: [number, string][]) =>
    withStepEvents({ steps: steps.map(([at, text]) => ({ at, node: "n1", text })) })
      .steps.reduce(addStep, [])
      .map(({ at }) => at);
  expect(timesOf([1_000, "ip is online"], [9_000, "ip is online"])).toEqual([1_000]);
  expect(timesOf([1_000, "ip is online"], [2_000, "ip is offline"], [9_000, "ip is online"])).toHaveLength(3);
  expect(timesOf([1_000, "Fencing it failed"], [9_000, "Fencing it failed"])).toHaveLength(2);
});
