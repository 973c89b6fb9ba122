import { expect, it } from "vitest";
import { waitForOperation } from "./waiting.ts";

const history = [
  [],
  [{ id: "move", state: "running", steps: ["check"] }],
  [{ id: "move", state: "running", steps: ["check", "move"] }],
  [{ id: "move", state: "done", steps: ["check", "move"] }],
];

/** The stream ends after these snapshots, as it does at the timeout. */
function wait(count: number, knownSteps?: number, signal?: AbortSignal) {
  const live = () => history.slice(0, count).map((acts) => ({ mscs: [{ name: "data", acts }] }));
  return waitForOperation(
    { live } as never,
    { cluster: "data", id: "move", timeoutS: 5, knownSteps },
    signal,
  );
}

it.each([
  [undefined, 3],
  [0, 1],
  [1, 2],
  [2, 3],
])("with %s known steps, returns the operation of snapshot %i", async (knownSteps, index) => {
  expect(await wait(4, knownSteps)).toBe(history[index]?.[0]);
});

it("returns a running operation at the timeout, and tells an unknown one from a lost client", async () => {
  expect(await wait(3)).toBe(history[2]?.[0]);
  await expect(wait(1)).rejects.toMatchObject({ code: "NOT_FOUND" });
  await expect(wait(3, 2, AbortSignal.abort())).rejects.toMatchObject({ code: "CLIENT_CLOSED_REQUEST" });
});
