/** Commands come from a job's data, whatever its message says. */
import type { DeploymentView, JobView } from "@bulkhead/api";
import { expect, it } from "vitest";
import { deploymentText } from "./deployment-text.ts";
import { jobCommands } from "./job-commands.ts";

it.each([
  [{ kind: "key-rotation", state: "canceled" }, ["Start again: bulkhead wlbs rotate-key web"]],
  [{ kind: "agent-update", state: "canceled" }, ["Start again: bulkhead nodes update"]],
  [{ kind: "agent-update", state: "done" }, []],
  [
    { kind: "maintenance", patch: { isWaitingForAdmin: true } },
    ["Return to service: bulkhead maintain web --done"],
  ],
])("names the commands of %j", (job, commands) => {
  expect(jobCommands({ subject: "web", ...job } as JobView)).toEqual(commands);
});

it.each([
  [{ canceledBy: "Ada" }, true],
  [{ rollbacks: [{ id: null, state: "failed" }] }, true],
  [{ rollbacks: [{ id: "1", state: "done" }] }, false],
  [{ rollbackOf: "1" }, false],
  [{ state: "done" }, false],
])("offers to undo a deployment with %j: %s", (part, isOffered) => {
  const view = {
    id: "5e2b004b",
    state: "failed",
    why: null,
    nodes: [],
    ...part,
  } as unknown as DeploymentView;
  expect(deploymentText(view).includes("bulkhead deployments undo 5e2b004b")).toBe(isOffered);
});
