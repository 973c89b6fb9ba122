/** A run claims only what the node has observed. */
import { expect, it } from "vitest";
import { render } from "../fleet/index.ts";
import type { UpdateReport } from "./progress.ts";
import { defaultSettings, type PatchSettings } from "./request.ts";
import { runSummary } from "./run.ts";
import { ModelFleet } from "./testing/model-fleet.ts";

const none = { state: "none" } as const;
const old = { state: "required", reason: "Still running old code: nginx.service." } as const;

it.each<[Partial<PatchSettings>, Partial<UpdateReport>, string, boolean]>([
  [{}, { reboot: none }, "No reboot was needed.", false],
  [{}, { reboot: old }, "Rebooted.", false],
  [{ reboot: "never" }, { reboot: old }, old.reason, true],
  [{ reboot: "never" }, { reboot: { state: "unknown" } }, "may still be running", true],
  [{}, { warnings: ["apt kept back: a."] }, "apt kept back: a. Rebooted.", true],
])("with %j and the report %j says %j", (...[settings, reported, text, expected]) => {
  const model = Object.assign(new ModelFleet(), { reported });
  let isIncomplete = false;
  const { state, message } = model.run("web-1", settings, (progress) => {
    isIncomplete = progress?.isIncomplete ?? false;
  });
  expect([state, message, isIncomplete]).toEqual(["done", expect.stringContaining(text), expected]);
});

it("without an update, asks for a check", () => {
  const model = new ModelFleet();
  expect(model.run("web-1", { update: "none" }).message).toBe("Rebooted. web-1 is back in service.");
  expect(model.actions).toContain("patch.start web-1");
});

it("halts and returns the machine if the package manager stayed locked", () => {
  const model = new ModelFleet();
  model.result = "failed";
  model.reported = { isUnchanged: true };
  expect(model.run("web-1")).toMatchObject({ state: "failed", isLeftOut: false });
  expect(model.node("web-1")).toMatchObject({ standing: "serving", boots: 0 });
});

it.each(["done", "failed"])("names the machines with old code if the last step is %s", (state) => {
  const steps = [
    { name: "a", state: "done", message: "", isIncomplete: true },
    { name: "b", state, message: "" },
  ];
  const run = { settings: defaultSettings, startAt: 0, endAt: 1, pausedBy: null, canceledBy: null, steps };
  expect(render(runSummary(run)!)).toContain("Old code may still run on a.");
});
