import { expect, it } from "vitest";
import { addAlertSteps } from "../mscs/history/steps.ts";
import type { AlertEvent } from "../mscs/pacemaker/alerts.ts";
import { withStepEvents } from "./failover-steps.ts";

const tasks = ["start", "stop", "promote", "demote", "monitor", "asyncmon"];
const alerts = [0, 1].flatMap((rc) => [
  ...tasks.flatMap((task) =>
    ["db", "ip"].map((resource) => ({ kind: "resource", task, rc, resource, text: "ip is online" })),
  ),
  ...["Operation reboot of db-1 by db-2 for x: OK", ""].map((text) => ({ kind: "fencing", rc, text })),
  { kind: "node", rc, text: "lost" },
]);

it("reads the text of each step as the event that a new agent sends with it", () => {
  const about = {
    resources: new Map(Object.entries({ db: "db", ip: "ip" })),
    from: "db-1",
    replicated: ["db"],
  };
  const steps = alerts.flatMap((alert) =>
    addAlertSteps([], [{ at: 0, node: "db-1", status: 0, ...alert } as AlertEvent], about),
  );
  expect(new Set(steps.map(({ event }) => event?.code)).size).toBe(14);
  expect(withStepEvents({ steps: steps.map(({ at, node, text }) => ({ at, node, text })) })).toEqual({
    steps,
  });
});
