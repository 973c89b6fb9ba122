import { compileCib, type MscsPolicy, type MscsResource } from "@bulkhead/core/mscs";
import { sampleCommon, sampleGroup, samplePair } from "@bulkhead/core/mscs/testing/sample";
import { missingPrograms } from "@bulkhead/runtime/machine";
import { describe, expect, it } from "vitest";
import { simulate, withNodesUp } from "../testing/simulate.ts";
import { parseXml } from "../xml.ts";
import { stoppedWrongly, withChangeBans, withoutChangeBans } from "./changed-parameters.ts";
import { inspectCib } from "./inspect.ts";
import { mergeCib } from "./merge.ts";
import { modelToWrite } from "./trials.ts";
import { newCib } from "./write.ts";

const hasScheduler = (await missingPrograms(["crm_simulate"])).length === 0;

function dummy(name: string, parameters: Record<string, string>, ...dependsOn: string[]): MscsResource {
  const settings = { agent: "ocf:pacemaker:Dummy", parameters, holdsSharedDisk: false };
  return { ...sampleCommon(name, dependsOn), type: "ocf", ...settings };
}
function policyWith(parameters: Record<string, string>): MscsPolicy {
  const resources = [dummy("disk", {}), dummy("db", parameters, "disk"), dummy("app", {}, "db")];
  return samplePair({ groups: [sampleGroup({ name: "g", preferredOwners: ["db-1"], resources })] });
}
const model = compileCib(policyWith({ state: "/a", fake: "1" }));

const record = (slot: string, operation: string, code: number) =>
  `<lrm_rsc_op id="g.db_${slot}_0" operation="${operation}" interval="0" rc-code="${code}"/>`;
const found = record("last_failure", "monitor", 0) + record("last", "monitor", 0);

function toStop(history: string, parameters: Record<string, string>): string[] {
  const resources = `<lrm_resources><lrm_resource id="g.db">${history}</lrm_resource></lrm_resources>`;
  const text = withNodesUp(newCib(model), ["db-1", "db-2"]).replace("<lrm_resources/>", resources);
  const live = parseXml(text, "cib");
  return stoppedWrongly(live, mergeCib(live, modelToWrite(live, policyWith(parameters))));
}

describe("a resource whose parameters change", () => {
  it.each([
    ["found running", found, ["g.db"]],
    ["found degraded", record("last", "monitor", 190), ["g.db"]],
    [
      "found and then promoted",
      record("last_failure", "monitor", 0) + record("last", "promote", 0),
      ["g.db"],
    ],
    ["started", record("last", "start", 0), []],
    ["started and then promoted", record("last", "promote", 0), []],
    ["found and then restarted", record("last_failure", "monitor", 0) + record("last", "start", 0), []],
    ["found and now stopping", record("last_failure", "monitor", 0) + record("last", "stop", 193), []],
    ["found stopped", record("last", "monitor", 7), []],
  ])("is stopped first only if Pacemaker lacks the old ones: %s", (_, history, expected) => {
    expect(toStop(history, { state: "/b", fake: "1" })).toEqual(expected);
  });

  it("is stopped for an added or removed parameter, but not without a change", () => {
    expect(toStop(found, { state: "/a", fake: "1", passwd: "x" })).toEqual(["g.db"]);
    expect(toStop(found, { fake: "1" })).toEqual(["g.db"]);
    expect(toStop(found, { fake: "1", state: "/a" })).toEqual([]);
  });

  it("keeps running if its agent can reload the change", () => {
    const reloads = record("last", "monitor", 0).replace("/>", ' op-force-restart="  state  "/>');
    expect(toStop(reloads, { state: "/a", fake: "2" })).toEqual([]);
    expect(toStop(reloads, { state: "/b", fake: "1" })).toEqual(["g.db"]);
  });

  it.skipIf(!hasScheduler)(
    "stops in place with what needs it, until the ban is removed or expires",
    async () => {
      await simulate(model, async (pair) => {
        await pair.step();
        await pair.edit((cib) => withChangeBans(cib, ["g.db"], Date.now() - 1000));
        await pair.step();
        expect(pair.actions()).toEqual([]);
        await pair.edit((cib) => withChangeBans(withoutChangeBans(cib), ["g.db"], Date.now() + 60_000));
        await pair.step();
        expect(pair.actions()).toEqual(["g.app stop on db-1", "g.db stop on db-1"]);
        expect(inspectCib(await pair.cib(), model)).toMatchObject({ drift: [], foreign: [] });
        await pair.edit(withoutChangeBans);
        await pair.step();
        expect(pair.actions()).toEqual(["g.db start on db-1", "g.app start on db-1"]);
      });
    },
  );
});
