/** Trials and gates in the CIB, and what Pacemaker's scheduler does with them. */

import { compileCib, type MscsPolicy, type MscsResource, withDrift } from "@bulkhead/core/mscs";
import { sampleCommon, sampleGroup, samplePair } from "@bulkhead/core/mscs/testing/sample";
import { missingPrograms } from "@bulkhead/runtime/machine";
import { describe, expect, it } from "vitest";
import { simulate, withNodesUp } from "../testing/simulate.ts";
import { parseXml, renderXml, type XmlElement } from "../xml.ts";
import { memberIds, withOffline } from "./edit.ts";
import { inspectCib } from "./inspect.ts";
import { mergeCib } from "./merge.ts";
import { readCib } from "./read.ts";
import { modelToWrite, withEssential, withTrialPassed } from "./trials.ts";
import { modelFor, trialsOf } from "./upgrade.ts";
import { newCib } from "./write.ts";

const hasScheduler = (await missingPrograms(["crm_simulate"])).length === 0;

function app(name: string, ...dependsOn: string[]): MscsResource {
  return { ...sampleCommon(name, dependsOn), type: "genericScript", script: "/bin/true", user: "root" };
}
function volume(name: string, ...dependsOn: string[]): MscsResource {
  const settings = { agent: "ocf:pacemaker:Dummy", parameters: {}, holdsSharedDisk: false };
  return { ...sampleCommon(name, dependsOn), type: "ocf", ...settings };
}
const ip: MscsResource = {
  ...sampleCommon("ip", []),
  type: "ipAddress",
  address: "10.77.0.50",
  prefixLength: 24,
  interface: null,
};
const db = app("db", "ip");
const policyOf = (...resources: MscsResource[]) =>
  samplePair({ groups: [sampleGroup({ name: "g", preferredOwners: ["db-1"], resources })] });
const cibOf = (policy: MscsPolicy) => parseXml(newCib(compileCib(policy)), "cib");
const write = (live: XmlElement, policy: MscsPolicy) => mergeCib(live, modelToWrite(live, policy));

const running = cibOf(policyOf(ip, db));
const policy = policyOf(app("new"), ip, db);
const added = write(running, policy);
const otherIp: MscsResource = { ...ip, address: "10.77.0.51" };
const needing = policyOf(ip, app("new", "ip"), app("db", "new"));
const needed = write(running, needing);
const twoServers = policyOf(ip, db, app("new"));
const newGroup = write(cibOf(samplePair({ groups: [] })), twoServers);

describe("a trial", () => {
  it("puts a new resource last, without drift", () => {
    expect(trialsOf(added)).toEqual({ isolated: ["g.new"], essential: [] });
    expect(memberIds(added, "g")).toEqual(["g.ip", "g.db", "g.new"]);
    expect(inspectCib(added, modelFor(added, policy))).toMatchObject({
      isSamePolicy: true,
      drift: [],
      foreign: [],
    });
    expect(withDrift(policy, readCib(added).model)).toEqual(policy);
  });

  it("survives the next policy, unless that removes the resource", () => {
    const more = write(added, policyOf(app("new"), ip, db, app("more", "new")));
    expect(trialsOf(more).isolated).toEqual(["g.new", "g.more"]);
    expect(write(added, policyOf(ip, db))).toEqual(running);
    const changed = write(needed, policyOf(otherIp, app("new", "ip"), app("db", "new")));
    expect(trialsOf(changed)).toEqual({ isolated: ["g.new"], essential: [] });
  });

  it("defers the dependency of a running resource, until it is passed or missed", () => {
    expect(memberIds(needed, "g")).toEqual(["g.ip", "g.db", "g.new"]);
    expect(withDrift(needing, readCib(needed).model)).toEqual(needing);
    expect(withTrialPassed(needed, needing, "g.new")).toEqual(cibOf(needing));
    expect(memberIds(withEssential(needed, needing, "g.new"), "g")).toEqual(["g.ip", "g.new", "g.db"]);
  });

  it.each([
    [
      "may be storage",
      running,
      policyOf(ip, app("a"), volume("new", "a"), app("db", "ip", "new")),
      ["g.a", "g.new"],
    ],
    ["comes with another change", running, policyOf(otherIp, app("new", "ip"), app("db", "new")), ["g.new"]],
    ["is added to an offline group", withOffline(running, "g", true), needing, ["g.new"]],
  ])("does not isolate a dependency that %s", (_, ...[live, next, essential]) => {
    expect(trialsOf(write(live, next))).toEqual({ isolated: [], essential });
  });

  it("isolates all servers of a new group but the first", () => {
    expect(trialsOf(newGroup)).toEqual({ isolated: ["g.new"], essential: ["g.ip", "g.db"] });
    expect(inspectCib(newGroup, modelFor(newGroup, twoServers)).drift).toEqual([]);
    const passed = ["g.ip", "g.new", "g.db"].reduce(
      (cib, id) => withTrialPassed(cib, twoServers, id),
      newGroup,
    );
    expect(passed).toEqual(cibOf(twoServers));
  });

  it("is not passed while a failed stop is recorded, which would then get the node fenced", () => {
    const stop = '<lrm_rsc_op id="g.new_last_failure_0" operation="stop" call-id="9" rc-code="1"/>';
    const history = `<lrm_resources><lrm_resource id="g.new">${stop}</lrm_resource></lrm_resources>`;
    const live = parseXml(
      withNodesUp(renderXml(added), ["db-1", "db-2"]).replace("<lrm_resources/>", history),
      "cib",
    );
    expect(withTrialPassed(live, policy, "g.new")).toBe(live);
  });

  it("leaves no trace once it is passed", () => {
    expect(withTrialPassed(added, policy, "g.new")).toEqual(cibOf(policy));
  });

  it("keeps a manual change when it is passed, and ignores an agent with another policy", () => {
    const edit = (cib: XmlElement) => parseXml(renderXml(cib).replace("10.77.0.50", "10.77.0.59"), "cib");
    expect(withTrialPassed(edit(added), policy, "g.new")).toEqual(edit(cibOf(policy)));
    expect(withTrialPassed(added, policyOf(app("new"), ip), "g.new")).toBe(added);
  });
});

describe.skipIf(!hasScheduler)("scheduled by Pacemaker", () => {
  it.each([
    ["an existing group", modelFor(added, policy)],
    ["a group that depends on it", modelFor(needed, needing)],
    ["a new group", modelFor(newGroup, twoServers)],
  ])("leaves %s alone when a resource on trial fails to run, start or stop", async (_, model) => {
    await simulate(model, async ({ step, actions, ownerOf }) => {
      await step();
      for (const failure of ["monitor_5000", "start_0", "stop_0"]) {
        expect(await step("-i", `g.new_${failure}@db-1=1`)).not.toContain("Fencing");
        expect(actions().filter((action) => !action.startsWith("g.new "))).toEqual([]);
      }
      expect([ownerOf("g.db"), ownerOf("g.new")]).toEqual(["db-1", null]);
    });
  });

  it.each(["g.db", "g.ip"])("fences no node when %s of a new group fails to stop", async (id) => {
    await simulate(modelFor(newGroup, twoServers), async ({ step }) => {
      await step();
      expect(await step("-i", `${id}_stop_0@db-1=1`)).not.toContain("Fencing");
    });
  });

  it("fails over to a node where the resource on trial cannot run, and opens the gate there", async () => {
    await simulate(modelFor(added, policy), async ({ step, ownerOf }) => {
      await step();
      await step("-i", "g.new_start_0@db-2=5");
      await step("--node-fail", "db-1");
      expect(["g.db", "g.ip.gate", "g.new"].map(ownerOf)).toEqual(["db-2", "db-2", null]);
    });
  });

  it.each([1, 5])(
    "restarts an established resource in place after a trial failed with code %i",
    async (code) => {
      await simulate(modelFor(added, policy), async ({ step, ownerOf }) => {
        await step();
        await step("-i", `g.new_start_0@db-1=${code}`);
        for (const failure of [
          "g.db_monitor_5000@db-1=1",
          "g.ip_monitor_1000@db-1=1",
          "g.db_stop_0@db-1=0",
        ]) {
          await step("-i", failure);
          expect(ownerOf("g.db"), failure).toBe("db-1");
        }
      });
    },
  );

  it("closes the gate before a move and opens it afterward, but not for the restart of a member", async () => {
    await simulate(compileCib(policyOf(ip, db)), async ({ step, actions }) => {
      await step();
      await step("-i", "g.db_monitor_5000@db-1=1");
      expect(actions()).toEqual(["g.db stop on db-1", "g.db start on db-1"]);
      await step("-i", "g.db_monitor_5000@db-1=5");
      expect(actions()).toEqual([
        ...["g.ip.gate", "g.db", "g.ip"].map((id) => `${id} stop on db-1`),
        ...["g.ip", "g.db", "g.ip.gate"].map((id) => `${id} start on db-2`),
      ]);
    });
  });
});

it("lets PostgreSQL hold its address only while it is the group's only server", () => {
  const server: MscsResource = {
    ...sampleCommon("db", ["ip"]),
    type: "postgresql",
    dataDir: "/srv",
    binDir: "/bin",
    port: 5432,
  };
  const holders = (...resources: MscsResource[]) => {
    const { groups, gates = [] } = compileCib(policyOf(...resources));
    return [...groups.flatMap(({ members }) => members), ...gates.map(({ primitive }) => primitive)]
      .filter(({ operations }) => operations.some(({ name, meta }) => name === "stop" && meta !== undefined))
      .map(({ id }) => id);
  };
  expect(holders(ip, server)).toEqual(["g.db"]);
  expect(holders(ip, server, app("new"))).toEqual(["g.ip.gate"]);
  expect(holders(ip, { ...server, dependsOn: [] })).toEqual(["g.ip.gate"]);
});
