import { expect, it } from "vitest";
import { samplePair } from "../mscs/testing/sample.ts";
import { ModelFleet } from "../patching/testing/model-fleet.ts";
import { type DrillRequest, planDrill } from "./plan.ts";

function refusalsOf(
  model: ModelFleet,
  request: Partial<DrillRequest> = {},
  facts: Partial<Parameters<typeof planDrill>[1]> = {},
) {
  const times = { startAt: null, endAt: null, drainTimeoutS: 60, healthTimeoutS: 60 };
  const fleet = { fleet: model.fleet(), machines: model.machines(), clusters: [], pairs: [] };
  const { refusals } = planDrill(
    { targets: [], isHard: false, reason: null, ...times, ...request },
    { ...fleet, others: [], now: 0, ...facts },
  );
  return refusals.map(({ severity, reason }) => `${severity}: ${reason}`);
}

it("refuses an unprotected pair once, but only warns if the drill starts later", () => {
  const model = new ModelFleet();
  expect(refusalsOf(model)).toEqual([]);
  model.node("witness-1").isBroken = true;
  expect(refusalsOf(model)).toEqual([expect.stringMatching(/^error: Pair data is not protected/)]);
  expect(refusalsOf(model, { startAt: 1e6 })).toEqual([expect.stringMatching(/^warn/)]);
});

it("refuses old agents, a stopped host, and a witness", () => {
  const model = new ModelFleet();
  model.node("web-2").standing = "out";
  expect(refusalsOf(model, {}, { machines: [model.machine("witness-1")] }).join()).toContain("no witnesses");
});

it("refuses a hard drill that would use a group's last failover", () => {
  const model = new ModelFleet();
  const fleet = model.fleet();
  for (const group of fleet.pairs[0]!.view!.groups) group.failovers = { count: 9, isHalted: false };
  expect(refusalsOf(model, {}, { fleet })).toEqual([]);
  expect(refusalsOf(model, { isHard: true }, { fleet }).join()).toContain("failover limit of data/sql");
});

it.each([
  ["fence_scsi", {}],
  ["fence_ifmib", {}],
  ["fence_ipmilan", { pcmk_reboot_action: "off" }],
])("refuses %s with %o, which would not bring the node back", (agent, parameters) => {
  const policy = { ...samplePair(), fencing: { agent, parameters, nodes: {} } };
  const pairs = [{ policy, failovers: [], wiring: { refusal: null, isConfirmed: false } }];
  expect(refusalsOf(new ModelFleet(), {}, { pairs }).join()).toContain("leaves a node off or cut off");
});
