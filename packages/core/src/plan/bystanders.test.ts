import { describe, expect, it } from "vitest";
import { needsReleaseOf } from "./release-conflicts.ts";
import {
  changedNodes,
  deployedPlan,
  edited,
  inventoryWith,
  pairEdit,
  replan,
  verdicts,
  webEdit,
} from "./testing/redeploy.ts";
import { sampleIntent } from "./testing/sample.ts";

const intent = edited(sampleIntent(), ['"interface":"eth0"', '"interface":null']);
const deployed = deployedPlan(intent);
const unplugged = { addresses: [], cards: ["eth0"] };
const sides = {
  web: { edit: webEdit, nodes: "web-1 web-2 web-3" },
  data: { edit: pairEdit, nodes: "db-1 db-2" },
};

describe.each([
  ["web-2", "R15", "web"],
  ["db-2", "R22", "data"],
  ["witness-1", "R22", "data"],
] as const)("while %s has no address", (node, rule, own) => {
  const other = own === "web" ? "data" : "web";
  const inventory = inventoryWith({ [node]: unplugged });

  it.each([false, true])("the other cluster changes, and nothing else (only: %s)", (only) => {
    const wanted = edited(intent, sides[other].edit);
    const report = replan(deployed, wanted, { inventory, only: only ? [other] : undefined });
    expect(changedNodes(report)).toBe(sides[other].nodes);
    expect(verdicts(report)).toContain(`warn ${rule}`);
    expect(report.plan).toEqual(replan(deployed, wanted).plan);
  });

  it("the unchanged file can be applied as a retry", () => {
    expect(changedNodes(replan(deployed, intent, { inventory }))).toBe("");
  });

  it("a plan that changes or names its own cluster is refused", () => {
    expect(verdicts(replan(deployed, edited(intent, sides[own].edit), { inventory }))).toContain(
      `error ${rule}`,
    );
    expect(verdicts(replan(deployed, intent, { inventory, only: [own] }))).toContain(`error ${rule}`);
  });
});

it("removes a pair while a front host is unplugged", () => {
  const { plan } = replan(
    deployed,
    { ...intent, mscs: {} },
    { inventory: inventoryWith({ "web-2": unplugged }) },
  );
  expect(plan?.policies["db-1"]?.service).toBe("none");
  expect(plan?.policies["web-2"]).toEqual({
    ...deployed.policies["web-2"],
    wall: { vips: [], mscsAddresses: [] },
  });
});

it("leaves a converging cluster alone whose interface was renamed", () => {
  const addresses = [{ interface: "ens3", address: "10.77.0.2", prefixLength: 24 }];
  const inventory = { ...inventoryWith({ "web-2": { addresses } }), converging: ["web"] };
  const report = replan(deployed, edited(intent, pairEdit), { inventory });
  expect([changedNodes(report), verdicts(report)]).toEqual(["db-1 db-2", ["warn R32"]]);
  expect(verdicts(replan(deployed, intent, { inventory }))).toEqual(["error R32"]);
});

it("waits for a node's release only where its addresses or disks may be reused", () => {
  const [host, member] = [deployed.policies["web-1"]!, deployed.policies["db-1"]!];
  const renamed = edited(host, ['"cluster":"web"', '"cluster":"shop"']);
  const unrelated = edited(renamed, ["10.77.0.100", "10.77.0.101"]);
  expect([host, renamed, unrelated, member].map((wanted) => needsReleaseOf(wanted, host))).toEqual([
    true,
    true,
    false,
    false,
  ]);
  expect(needsReleaseOf(member, null)).toBe(true);
});

it("applies the wall to the whole fleet, and to addresses that are unplugged", () => {
  const bothDaemons = inventoryWith({ "web-2": { servicesSeen: ["wlbs", "mscs"] } });
  expect(
    verdicts(replan(deployed, edited(intent, pairEdit), { inventory: bothDaemons, only: ["data"] })),
  ).toEqual(["error R3"]);
  const taken = edited(intent, ["10.77.0.100/24", "10.77.0.12/24"]);
  expect(verdicts(replan(deployed, taken, { inventory: inventoryWith({ "db-2": unplugged }) }))).toContain(
    "error R4",
  );
});
