/** Runs clones, primaries and links between groups through Pacemaker's scheduler (docs/internals/decisions/0020). */

import { compileCib, type MscsGroup, type MscsResource } from "@bulkhead/core/mscs";
import { sampleCommon, sampleGroup, samplePair, sampleRestart } from "@bulkhead/core/mscs/testing/sample";
import { missingPrograms } from "@bulkhead/runtime/machine";
import { describe, expect, it } from "vitest";
import { type Simulation, simulate } from "../testing/simulate.ts";
import { parseXml } from "../xml.ts";
import { isSetOffline, removedIds, withOffline, withoutPins, withPin } from "./edit.ts";
import { mergeCib } from "./merge.ts";
import { linksToRemoved } from "./removals.ts";
import { newCib } from "./write.ts";

const hasScheduler = (await missingPrograms(["crm_simulate"])).length === 0;

function app(name: string, dependsOn: string[] = [], more: Partial<MscsResource> = {}): MscsResource {
  const settings = { agent: "ocf:pacemaker:Stateful", parameters: {}, holdsSharedDisk: false };
  return { ...sampleCommon(name, dependsOn), type: "ocf", ...settings, ...more } as MscsResource;
}
const db = (dependsOn: string[] = []) => app("db", dependsOn, { runs: "replicated" });
const once = { restart: { ...sampleRestart, threshold: 0 } };
const ip: MscsResource = {
  ...sampleCommon("ip"),
  ...once,
  type: "ipAddress",
  address: "10.77.0.50",
  prefixLength: 24,
  interface: null,
};
const group = (name: string, resources: MscsResource[], change: Partial<MscsGroup> = {}) =>
  sampleGroup({ name, preferredOwners: ["db-1"], resources, ...change });
const failback = { failback: { allow: true, windowHours: null } };

const modelOf = (...groups: MscsGroup[]) => compileCib(samplePair({ groups }));

/** Starts the pair with equal promotion scores for `g.db`. */
function started(groups: MscsGroup[], use: (simulation: Simulation) => Promise<void>): Promise<void> {
  return simulate(modelOf(...groups), async (simulation) => {
    await simulation.setAttribute("master-g.db", [1000, 1000]);
    await simulation.step();
    await use(simulation);
  });
}

async function move({ edit, step }: Simulation, name: string, to: string): Promise<void> {
  await edit((cib) => withPin(cib, { by: "db-1", group: name, to, untilMs: Date.UTC(2100, 0) }));
  await step();
  await edit((cib) => withoutPins(cib, "db-1", name));
}

function expectInOrder(actions: string[], wanted: string[]): void {
  expect(actions.filter((action) => wanted.includes(action))).toEqual(wanted);
}

describe.skipIf(!hasScheduler)("a group with a primary", () => {
  it("switches over behind its gate in one transition, and stays there", () =>
    started([group("g", [db(), ip])], async (pair) => {
      expect([pair.primaryOf("g.db"), pair.ownerOf("g.ip")]).toEqual(["db-1", "db-1"]);
      await move(pair, "g", "db-2");
      expectInOrder(pair.actions(), [
        "g.ip.gate stop on db-1",
        "g.db demote on db-1",
        "g.db promote on db-2",
        "g.ip.gate start on db-2",
      ]);
      expect(pair.actions()).toHaveLength(6);
      await pair.step();
      expect(pair.actions()).toEqual([]);
    }));

  it("closes the gate while the primary restarts in place, but not for the replica", () =>
    started([group("g", [db(), ip])], async ({ step, actions }) => {
      await step("-i", "g.db_monitor_11000@db-2=1");
      expect(actions()).toEqual(["g.db stop on db-2", "g.db start on db-2"]);
      await step("-i", "g.db_monitor_10000@db-1=9");
      expectInOrder(actions(), ["g.ip.gate stop on db-1", "g.db promote on db-1", "g.ip.gate start on db-1"]);
    }));

  it.each([null, -1])("never promotes a replica with score %s", (score) =>
    started([group("g", [db(), ip], { ...failback, gateways: ["10.77.0.1"] })], async (pair) => {
      await pair.setAttribute("master-g.db", [score, 5]);
      await pair.setAttribute("bulkhead-gateways-g", [1, 0]);
      await move(pair, "g", "db-1");
      expect([pair.primaryOf("g.db"), pair.ownerOf("g.ip")]).toEqual(["db-2", "db-2"]);
      await pair.step("-f", "db-2");
      expect([pair.primaryOf("g.db"), pair.ownerOf("g.ip")]).toEqual([null, null]);
    }),
  );
});

describe.runIf(hasScheduler)("the placement of a primary", () => {
  it.each([
    { score: 1, primary: "db-2" },
    { score: null, primary: "db-1" },
  ])(
    "has its primary on $primary if the address fails and the replica's score is $score",
    ({ score, primary }) =>
      started([group("g", [db(), ip])], async ({ step, setAttribute, primaryOf }) => {
        await setAttribute("master-g.db", [10_000, score]);
        await step("-i", "g.ip_monitor_1000@db-1=1");
        expect(primaryOf("g.db")).toBe(primary);
      }),
  );

  it.each([
    { change: {}, resources: [db(), ip], primary: "db-2" },
    { change: {}, resources: [db()], primary: "db-2" },
    { change: failback, resources: [db(), ip], primary: "db-1" },
    { change: failback, resources: [db()], primary: "db-1" },
  ])("fails back only if allowed (%#)", ({ change, resources, primary }) =>
    started([group("g", resources, change)], async ({ step, setAttribute, primaryOf }) => {
      await step("-d", "db-1");
      await setAttribute("master-g.db", [100, 1000]);
      await step("-u", "db-1");
      expect(primaryOf("g.db")).toBe(primary);
    }),
  );

  it("follows its dependencies in both directions, on the only possible owner", () => {
    const disk = app("disk", ["db"], { possibleOwners: ["db-2"] });
    const resources = [ip, app("lock", [], { runs: "both" }), db(["ip", "lock"]), disk];
    return started([group("g", resources, { preferredOwners: [] })], async ({ actions }) => {
      expectInOrder(actions(), ["g.ip start on db-2", "g.db promote on db-2", "g.disk start on db-2"]);
      expectInOrder(actions(), ["g.lock start on db-1", "g.db start on db-1"]);
    });
  });

  it("leaves a node where a resource that runs on both has given up", () =>
    started([group("g", [db(), app("pool", ["db"], { runs: "both", ...once }), ip])], async (pair) => {
      await pair.step("-i", "g.pool_monitor_10000@db-1=1");
      expect([pair.primaryOf("g.db"), pair.ownerOf("g.ip")]).toEqual(["db-2", "db-2"]);
    }));

  it("promotes two replicated resources on the same node", () =>
    started([group("g", [db(), app("log", [], { runs: "replicated" }), ip])], async (pair) => {
      await pair.setAttribute("master-g.log", [5, 1000]);
      await pair.step();
      expect([pair.primaryOf("g.db"), pair.primaryOf("g.log"), pair.ownerOf("g.ip")]).toEqual(
        Array(3).fill("db-1"),
      );
    }));
});

describe.runIf(hasScheduler)("a resource on both nodes", () => {
  it("restarts its dependents only when it fails on their node", () =>
    started(
      [group("g", [app("web", [], { runs: "both" }), app("a", ["web"]), ip])],
      async ({ step, actions }) => {
        await step("-i", "g.web_monitor_10000@db-2=1");
        expect(actions()).toEqual(["g.web stop on db-2", "g.web start on db-2"]);
        await step("-i", "g.web_monitor_10000@db-1=1");
        expectInOrder(actions(), ["g.a stop on db-1", "g.web stop on db-1", "g.a start on db-1"]);
      },
    ));

  it("starts on top of two primaries", () => {
    const resources = [{ ...db(), primaries: 2 }, app("fs", ["db"], { runs: "both" })];
    return started([group("g", resources, { preferredOwners: [] })], async ({ actions }) => {
      for (const node of ["db-1", "db-2"])
        expectInOrder(actions(), [`g.db promote on ${node}`, `g.fs start on ${node}`]);
    });
  });
});

describe.runIf(hasScheduler)("links between groups", () => {
  const other = (change: Partial<MscsGroup>) => group("h", [app("a")], { preferredOwners: [], ...change });

  it("moves a dependent group with the primary, after it", () =>
    started([group("g", [db(), ip]), other({ dependsOn: ["g"] })], async (pair) => {
      await move(pair, "g", "db-2");
      expectInOrder(pair.actions(), [
        "h.a stop on db-1",
        "g.db demote on db-1",
        "g.db promote on db-2",
        "h.a start on db-2",
      ]);
    }));

  it("keeps the primary where it is when a dependent group is offline", () =>
    started([group("g", [db(), ip]), other({ dependsOn: ["g"] })], async (pair) => {
      await pair.edit((cib) => withOffline(cib, "h", true));
      await pair.step();
      expect(pair.actions()).toEqual(["h.a stop on db-1"]);
    }));

  it("keeps a group in place when a new one that follows it fails", () => {
    const policy = samplePair({
      groups: [group("g", [ip]), other({ dependsOn: ["g"], resources: [app("a", [], once)] })],
    });
    return simulate(compileCib(policy, { isolated: [], essential: ["h.a"] }), async (pair) => {
      await pair.step();
      await pair.step("-i", "h.a_monitor_10000@db-1=1");
      expect([pair.ownerOf("g.ip"), pair.ownerOf("h.a")]).toEqual(["db-1", null]);
    });
  });

  it("makes a group wait for another, but never restarts it", () =>
    started(
      [group("g", [db(), ip]), other({ startsAfter: ["g"], preferredOwners: ["db-2"] })],
      async (pair) => {
        expectInOrder(pair.actions(), ["g.db promote on db-1", "h.a start on db-2"]);
        await move(pair, "g", "db-2");
        expect(pair.actions().filter((action) => action.startsWith("h."))).toEqual([]);
        await pair.edit((cib) => withOffline(cib, "g", true));
        await pair.step();
        expect(pair.ownerOf("h.a")).toBe("db-2");
        await pair.step("-d", "db-2");
        expect(pair.ownerOf("h.a")).toBeNull();
      },
    ));

  it.each([
    { change: { apartFrom: ["g"] }, owners: ["db-2", null] },
    { change: { antiAffinity: ["heavy"] }, owners: ["db-2", "db-2"] },
    { change: { runsWith: ["g"] }, owners: ["db-1", "db-2"] },
  ])("places a group with $change", ({ change, owners }) =>
    started([group("g", [db(), ip], { antiAffinity: ["heavy"] }), other(change)], async (pair) => {
      const before = pair.ownerOf("h.a");
      await pair.step("-d", "db-1");
      expect([before, pair.ownerOf("h.a"), pair.primaryOf("g.db")]).toEqual([...owners, "db-2"]);
    }),
  );

  it.each([[[ip]], [[db(), ip]]])(
    "leaves a node without a gateway only for one that has one (%#)",
    (resources) =>
      started(
        [group("g", resources, { gateways: ["10.77.0.1"] })],
        async ({ step, setAttribute, ownerOf }) => {
          const owners: (string | null)[] = [];
          for (const reached of [
            [0, 0],
            [0, 1],
            [1, 1],
          ] as const) {
            await setAttribute("bulkhead-gateways-g", [...reached]);
            await step();
            owners.push(ownerOf("g.ip"));
          }
          expect(owners).toEqual(["db-1", "db-2", "db-2"]);
        },
      ),
  );
});

describe("writing a policy with clones", () => {
  const cibOf = (...groups: MscsGroup[]) => parseXml(newCib(modelOf(...groups)), "cib");
  const pool = app("pool", [], { runs: "both" });

  it("keeps an offline group offline, including its new and renamed clones", () => {
    const offline = withOffline(cibOf(group("g", [db()])), "g", true);
    const merged = mergeCib(offline, modelOf(group("g", [{ ...db(), cloneId: "db-clone" }, pool, ip])));
    expect(["db-clone", "g.pool.clone", "g"].map((id) => isSetOffline(merged, id))).toEqual([
      true,
      true,
      true,
    ]);
  });

  it("starts a new clone of a group that was brought online by a command", () => {
    const manual = { priority: "noAutoStart" } as const;
    const online = withOffline(cibOf(group("g", [ip], manual)), "g", false);
    expect(isSetOffline(mergeCib(online, modelOf(group("g", [pool, ip], manual))), "g.pool.clone")).toBe(
      false,
    );
  });

  it.each(["one", "both"] as const)(
    "stops a resource that changes to runs: %s, and starts it again",
    (runs) => {
      const [live, model] = [cibOf(group("g", [db(), ip])), modelOf(group("g", [{ ...db(), runs }, ip]))];
      expect(removedIds(live, model)).toEqual(["g.db"]);
      expect(linksToRemoved(live, model)).toEqual([]);
      expect(isSetOffline(mergeCib(withOffline(live, "g.db", true), model), "g.db")).toBe(false);
    },
  );

  it("unties what stays from what is removed", () => {
    const live = cibOf(
      group("g", [pool, app("a", ["pool"]), ip], { dependsOn: ["h"] }),
      group("h", [app("b")]),
    );
    const model = modelOf(group("g", [ip]));
    expect(removedIds(live, model)).toEqual(["g.pool", "g.a", "h"]);
    expect(
      linksToRemoved(live, model)
        .map(({ attributes }) => attributes["id"])
        .sort(),
    ).toEqual(["g.after.h", "g.with.g.pool.clone", "g.with.h"]);
  });

  it("raises an old schema only if the policy needs it", () => {
    const live = cibOf();
    const old = { ...live, attributes: { ...live.attributes, "validate-with": "pacemaker-3.0" } };
    const schemas = [app("a"), db()].map(
      (item) => mergeCib(old, modelOf(group("g", [item]))).attributes["validate-with"],
    );
    expect(schemas).toEqual(["pacemaker-3.0", "pacemaker-3.7"]);
  });
});
