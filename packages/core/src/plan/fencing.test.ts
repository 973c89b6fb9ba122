/** Watchdog fencing and fallback devices, from the plan to the verdict on protection. */

import { describe, expect, it } from "vitest";
import { render } from "../fleet/index.ts";
import { setupGaps } from "../mscs/checks/catalog.ts";
import { gapText } from "../mscs/checks/check.ts";
import { fencingChecks } from "../mscs/checks/fencing.ts";
import { prerequisiteChecks } from "../mscs/checks/prerequisites.ts";
import type { FenceDevice } from "../mscs/fencing/devices.ts";
import { watchdogOf } from "../mscs/fencing/watchdog.ts";
import type { ClusterView } from "../mscs/live/view.ts";
import { compileCib } from "../mscs/pacemaker/compile-cib.ts";
import { samplePair, sampleView } from "../mscs/testing/sample.ts";
import type { Fencing } from "../mscs/types.ts";
import type { WhatIfEvent } from "../mscs/what-if/prediction.ts";
import { plannedState, stateOf } from "../mscs/what-if/state.ts";
import { membershipAfter } from "../mscs/what-if/votes.ts";
import { warningsOf } from "../mscs/what-if/warnings.ts";
import { resolveSecrets } from "../secrets/index.ts";
import { fencingChanges, fencingPause } from "./changes/fencing-changes.ts";
import { maskedChanges } from "./changes/masked-changes.ts";
import { planFleet } from "./index.ts";
import { changedFleet, pairOf } from "./testing/mscs-change.ts";

const ipmi: FenceDevice = {
  agent: "fence_ipmilan",
  parameters: {},
  nodes: { "db-1": { ip: "192.0.2.1" }, "db-2": { ip: "192.0.2.2" } },
};
const pdu: FenceDevice = {
  agent: "fence_apc",
  parameters: { ip: "192.0.2.9" },
  nodes: { "db-1": { plug: "1" }, "db-2": { plug: "2" } },
};
const watchdog: Fencing = { agent: null, parameters: {}, nodes: {}, watchdog: true };
const twoDevices: Fencing = { ...ipmi, fallbacks: [pdu] };
const everything: Fencing = { ...twoDevices, watchdog: true };

describe("the CIB", () => {
  it("tries the devices in order, and the watchdog last", () => {
    const { fencing, fenceLevels = [], locations } = compileCib(samplePair({ fencing: everything }));
    expect(fenceLevels.filter(({ target }) => target === "db-2")).toMatchObject([
      { index: 1, device: "fence-db-2" },
      { index: 2, device: "fence2-db-2" },
      { index: 3, device: "watchdog" },
    ]);
    expect(fencing.at(-1)).toMatchObject({
      id: "fence2-db-2",
      agent: { type: "fence_apc" },
      attributes: { pcmk_host_list: "db-2", ip: "192.0.2.9", plug: "2" },
    });
    expect(locations).toContainEqual(expect.objectContaining({ resource: "fence2-db-2", node: "db-2" }));
  });

  it("never relies on the watchdog as compiled, and has no levels for a single device", () => {
    const model = compileCib(samplePair({ fencing: watchdog }));
    expect(model.properties["stonith-enabled"]).toBe("true");
    expect(JSON.stringify(model)).not.toContain("watchdog");
    expect(compileCib(samplePair({ fencing: ipmi }))).not.toHaveProperty("fenceLevels");
  });
});

it("derives the watchdog's timers from the token timeout", () => {
  const at = (tokenMs: number) => watchdogOf(samplePair({ fencing: watchdog, tokenMs }));
  expect(at(1000)).toEqual({ device: "/dev/watchdog", timeoutS: 5, waitS: 15, bootDelayS: 22 });
  expect(at(1100)).toMatchObject({ timeoutS: 6, waitS: 17 });
  expect(at(30_000)).toMatchObject({ timeoutS: 92, waitS: 189 });
  expect(watchdogOf(samplePair({ fencing: watchdog, engine: "adopted" }))).toBeNull();
});

/** A view with these devices, of which the `broken` ones have failed their check. */
function viewWith(devices: string[], broken: string[] = []): ClusterView {
  return sampleView({
    fencing: devices.map((device) => ({ device, working: !broken.includes(device), why: null })),
  });
}

describe("protection", () => {
  const four = ["fence-db-1", "fence-db-2", "fence2-db-1", "fence2-db-2"];

  it.each([
    { fencing: watchdog, view: viewWith(["watchdog"]), severities: [], stuck: [] },
    { fencing: watchdog, view: viewWith([]), severities: ["error"], stuck: ["db-1", "db-2"] },
    { fencing: everything, view: viewWith(four), severities: ["error"], stuck: [] },
    { fencing: twoDevices, view: viewWith(four, ["fence-db-1"]), severities: ["warn"], stuck: [] },
    {
      fencing: twoDevices,
      view: viewWith(four, ["fence-db-1", "fence2-db-1"]),
      severities: ["error", "error"],
      stuck: ["db-1"],
    },
    { fencing: twoDevices, view: viewWith(four.slice(0, 2)), severities: ["error"], stuck: [] },
  ])("needs the watchdog if it is set, and one working device per node: case %#", (each) => {
    const policy = samplePair({ fencing: each.fencing });
    const pair = { policy, view: each.view, reports: [], witnessOnline: true, obstacleOf: () => null };
    const gaps = fencingChecks.flatMap(({ find, watch }) => [
      ...(find?.(pair) ?? []),
      ...(watch?.(pair) ?? []),
    ]);
    expect(gaps.map(({ severity }) => severity)).toEqual(each.severities);
    expect(stateOf(policy, each.view).brokenFencing).toEqual(each.stuck);
  });

  it("names softdog as a weakness, not as a fault", () => {
    const readiness = { lacks: [], services: [], mentions: [], hasSoftdog: true };
    const gaps = setupGaps(
      { policy: samplePair(), reports: [{ node: "db-1", readiness }] },
      prerequisiteChecks,
    );
    expect(gaps).toMatchObject([{ severity: "warn" }]);
    expect(gapText(gaps[0]!)).toContain("softdog");
  });
});

it("predicts the wait for the watchdog, and the reset of a lone node that loses the witness", () => {
  const policy = samplePair({ fencing: watchdog, tokenMs: 1000 });
  const both = plannedState(policy);
  const lone = { ...both, nodes: both.nodes.with(1, { name: "db-2", state: "down" }) };
  const warnings = (state: typeof both, event: WhatIfEvent) =>
    warningsOf({ policy, state, event, membership: membershipAfter(policy, state, event) }, [])
      .map(render)
      .filter((text) => text.includes("watchdog"));
  expect(warnings(both, { kind: "nodeLoss", node: "db-1" })).toEqual([
    "The takeover waits 15 s, until the watchdog of db-1 must have reset it.",
  ]);
  expect(warnings(both, { kind: "witnessLoss" })).toEqual([]);
  expect(warnings(lone, { kind: "witnessLoss" })).toEqual(["db-1 loses quorum, so its watchdog resets it."]);
});

describe("a plan", () => {
  function refusals(fencing: Fencing, change: object = {}): string[] {
    const fleet = changedFleet((intent) => void Object.assign(pairOf(intent), { fencing }, change));
    return planFleet({ ...fleet, parent: null }).refusals.flatMap(({ severity, message }) =>
      severity === "warn" ? [] : message,
    );
  }
  const withPdu = (change: Partial<FenceDevice>) => refusals({ ...ipmi, fallbacks: [{ ...pdu, ...change }] });
  const has = (text: string) => expect.arrayContaining([expect.stringContaining(text)]);

  it("needs a witness for the watchdog", () => {
    expect(refusals(watchdog, { witness: null })).toEqual(has("has watchdog fencing but no witness"));
    expect(refusals(watchdog)).toEqual([]);
  });

  it.each<[string, Fencing, string[]]>([
    ["a BMC", ipmi, ["warn"]],
    ["a hypervisor", { ...pdu, agent: "fence_pve" }, ["warn"]],
    ["two protocols of a BMC", { ...ipmi, fallbacks: [{ ...ipmi, agent: "fence_redfish" }] }, ["warn"]],
    ["a BMC and a PDU", twoDevices, []],
    ["a BMC and the watchdog", { ...ipmi, watchdog: true }, []],
    ["a PDU", pdu, []],
    ["a cloud", { ...pdu, agent: "fence_aws" }, []],
  ])("warns only if no fencing survives a power loss: %s", (_, fencing, severities) => {
    const fleet = changedFleet((intent) => void Object.assign(pairOf(intent), { fencing }));
    const found = planFleet({ ...fleet, parent: null }).refusals.filter(
      ({ rule }) => rule === "B-fence-fallback",
    );
    expect(found.map(({ severity }) => severity)).toEqual(severities);
  });

  it("checks a fallback like the first device", () => {
    expect(withPdu({})).toEqual([]);
    expect(withPdu({ agent: "fence_scsi" })).toEqual(has("cannot be fenced with fence_scsi"));
    expect(withPdu({ nodes: { "db-3": {} } })).toEqual(has("db-3, which is not a node"));
    expect(withPdu({ parameters: { ip: "10.77.0.100" } })).toEqual(has("Fence address 10.77.0.100"));
    expect(withPdu({ nodes: { "db-1": { ip: "192.0.2.2" } } })).toEqual(has("the same fence target"));
    expect(withPdu({ nodes: { "db-1": { passwd: "hunter2" } } })).toEqual(has("passwd of fallback 1"));
  });

  it("describes the changes, and hides passwords", () => {
    expect(fencingChanges(null, everything).map(render)).toEqual([
      "fencing by fence_ipmilan, then fence_apc, then watchdog is added",
    ]);
    expect(fencingChanges(watchdog, ipmi).map(render)).toEqual([
      "fence device fence_ipmilan is added",
      "watchdog fencing is turned off",
    ]);
    const withPassword = (passwd: string) => ({ ...ipmi, fallbacks: [{ ...pdu, parameters: { passwd } }] });
    const policies = (passwd: string) => {
      const [mscs, wall] = [samplePair({ fencing: withPassword(passwd) }), { vips: [], mscsAddresses: [] }];
      return { "db-1": { service: "mscs", mscs, wall } } as const;
    };
    expect(maskedChanges(policies("hunter2"), policies("hunter3"))).toEqual({
      "db-1": ["fallback 1: value of fence parameter passwd changes from ******** to ********"],
    });
    expect(maskedChanges(policies("hunter2"), policies("hunter2"))).toEqual({});
  });

  it("announces a pause if sbd restarts and no device covers it", () => {
    const pause = (fencing: Fencing, tokenMs: number) =>
      fencingPause(samplePair({ fencing: watchdog, tokenMs: 1000 }), samplePair({ fencing, tokenMs })).map(
        render,
      );
    expect(pause(watchdog, 2000)).toEqual(has("fencing pauses"));
    expect(pause({ ...watchdog, watchdogDevice: "/dev/watchdog1" }, 1000)).toEqual(has("fencing pauses"));
    expect([pause(watchdog, 1000), pause(everything, 2000), pause(ipmi, 2000)].flat()).toEqual([]);
  });

  it("resolves secrets in a fallback's parameters", () => {
    const nodes = { "db-1": { passwd: "${secret:pdu@1}" } };
    const policy = samplePair({ fencing: { ...ipmi, fallbacks: [{ ...pdu, nodes }] } });
    expect(resolveSecrets(policy, { "pdu@1": "hunter2" }).fencing?.fallbacks?.[0]?.nodes).toEqual({
      "db-1": { passwd: "hunter2" },
    });
  });
});
