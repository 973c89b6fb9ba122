import { expect, test } from "vitest";
import type { MscsResource } from "../../mscs/index.ts";
import { sampleCommon } from "../../mscs/testing/sample.ts";
import { planFleet } from "../index.ts";
import { changedFleet, pairOf } from "../testing/mscs-change.ts";

const script: MscsResource = {
  ...sampleCommon("new"),
  type: "genericScript",
  script: "/bin/job",
  user: "root",
};
const volume: MscsResource = {
  ...sampleCommon("new"),
  type: "ocf",
  agent: "ocf:heartbeat:LVM-activate",
  parameters: {},
  holdsSharedDisk: true,
};
const { plan } = planFleet({ ...changedFleet(() => undefined), parent: null });

/** Adds a resource to the group sql, and returns the messages of the plan's warnings about it. */
function warnings(added: MscsResource, { isNeeded = true, prefixLength = 24 } = {}) {
  const fleet = changedFleet((intent) => {
    const { resources = [] } = pairOf(intent).groups.sql ?? {};
    if (isNeeded) resources.at(-1)?.dependsOn.push(added.name);
    for (const resource of resources) if (resource.type === "ipAddress") resource.prefixLength = prefixLength;
    resources.push(added);
  });
  const report = planFleet({ ...fleet, parent: plan && { hash: "", plan } });
  expect(report.plan).not.toBeNull();
  return report.refusals.filter(({ rule }) => rule === "B-trial").map(({ message }) => message);
}

test("a resource that can be tried without a risk gets no warning", () => {
  expect(warnings(script)).toEqual([]);
  expect(warnings(volume, { isNeeded: false, prefixLength: 25 })).toEqual([]);
});

test("the plan warns if a running resource will depend on a new one at once", () => {
  const message = "ip of group sql will restart, and stays down if the new resource new doesn't start";
  expect(warnings(volume)).toEqual([message]);
  expect(warnings(script, { prefixLength: 25 })).toEqual([message]);
});
