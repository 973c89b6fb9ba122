/** Runs a database that doesn't wait for fencing through Pacemaker's scheduler (docs/internals/decisions/0024). */

import { readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { compileCib, type MscsGroup, type MscsResource, resourceType } from "@bulkhead/core/mscs";
import { sampleCommon, sampleGroup, samplePair } from "@bulkhead/core/mscs/testing/sample";
import { missingPrograms } from "@bulkhead/runtime/machine";
import { describe, expect, it } from "vitest";
import { type Simulation, simulate } from "../testing/simulate.ts";
import { mergeCib } from "./merge.ts";

const hasScheduler = (await missingPrograms(["crm_simulate"])).length === 0;

function modelOf(waitForFencing: boolean, links: Partial<MscsGroup> = {}, others: MscsGroup[] = []) {
  const resources = [
    { ...sampleCommon("ip"), type: "ipAddress", address: "10.77.0.50", prefixLength: 24, interface: null },
    {
      ...sampleCommon("db", ["ip"]),
      type: "replicatedPostgresql",
      ...resourceType("replicatedPostgresql").example,
      waitForFencing,
    },
  ] as MscsResource[];
  const groups = [sampleGroup({ name: "sql", preferredOwners: ["db-1"], resources, ...links }), ...others];
  return compileCib(samplePair({ groups }));
}

function started(waitForFencing: boolean, use: (simulation: Simulation) => Promise<void>) {
  return simulate(modelOf(waitForFencing), async (simulation) => {
    await simulation.setAttribute("master-sql.db", [1000, 1000]);
    await simulation.step();
    await use(simulation);
  });
}

/** The actions that cannot begin before the fencing has ended. */
function afterFencing(graph: string): string[] {
  const edges = [...graph.matchAll(/^"(.+)" -> "(.+)" \[ style = bold\]/gm)];
  const later = new Set(edges.flatMap(([, first = ""]) => (first.startsWith("stonith") ? [first] : [])));
  for (const action of later) for (const [, first, next = ""] of edges) if (first === action) later.add(next);
  return [...later].filter((action) => /^sql\.(ip|db|ip\.gate)_(start|promote)_0 db-2$/.test(action));
}

describe.skipIf(!hasScheduler)("a replicated database", () => {
  it.for([
    [true, 3],
    [false, 0],
  ] as const)("with waitForFencing: %s has %i actions that wait for it", async ([waits, count]) => {
    await started(waits, async ({ step, primaryOf }) => {
      const file = join(tmpdir(), `bulkhead-graph-${process.pid}.dot`);
      expect(await step("--node-fail", "db-1", "--save-dotfile", file)).toContain("Fence (reboot) db-1");
      const graph = readFileSync(file, "utf8");
      rmSync(file);
      expect(primaryOf("sql.db")).toBe("db-2");
      expect(afterFencing(graph)).toHaveLength(count);
    });
  });

  it.for([
    ["waits", {}, {}, false],
    ["waits, and starts first", {}, { startsAfter: ["cache"] }, true],
    ["does not wait, and starts first", { waitForFencing: false }, { startsAfter: ["cache"] }, false],
  ] as [string, Partial<MscsGroup>, Partial<MscsGroup>, boolean][])(
    "beside a group that %s",
    async ([, own, links, isDelayed]) => {
      const resources = [{ ...sampleCommon("app"), type: "genericService", unit: "app" }] as MscsResource[];
      const cache = sampleGroup({ name: "cache", preferredOwners: ["db-1"], resources, ...own });
      await simulate(modelOf(false, links, [cache]), async ({ step, setAttribute, primaryOf, ownerOf }) => {
        await setAttribute("master-sql.db", [1000, 1000]);
        await step();
        expect([primaryOf("sql.db"), ownerOf("cache.app")]).toEqual(["db-1", "db-1"]);
        const file = join(tmpdir(), `bulkhead-graph-${process.pid}.dot`);
        await step("--node-fail", "db-1", "--save-dotfile", file);
        const graph = readFileSync(file, "utf8");
        rmSync(file);
        expect(primaryOf("sql.db")).toBe("db-2");
        expect(afterFencing(graph).length > 0).toBe(isDelayed);
      });
    },
  );

  it("learns from Pacemaker that the witness decides, and which addresses to lease", async () => {
    await started(false, async ({ step }) => {
      const file = join(tmpdir(), `bulkhead-graph-${process.pid}.xml`);
      await step("--node-fail", "db-1", "--save-graph", file);
      const graph = readFileSync(file, "utf8");
      rmSync(file);
      for (const key of ["sql.db_promote_0", "sql.db_monitor_1000"]) {
        const action = graph.split("<synapse").find((part) => part.split("<inputs")[0]?.includes(`"${key}"`));
        expect(action, key).toMatch(
          /CRM_meta_bulkhead_arbiter="witness" CRM_meta_bulkhead_leased="10.77.0.50"/,
        );
      }
    });
  });

  it.for([true, false])("only gets new monitors when waitForFencing changes from %s", async (waits) => {
    await started(waits, async ({ step, edit, actions }) => {
      await edit((cib) => mergeCib(cib, modelOf(!waits)));
      expect(await step()).toMatch(/sql\.db\S*\s+monitor=1000 on db-1/);
      expect(actions()).toEqual([]);
    });
  });
});
