/** The stored CIBs and digests were written by the compiler of 0.6.0. Never update them. */
import { readFileSync } from "node:fs";
import {
  compileCib,
  type MscsPolicy,
  recordedModel,
  revisionProperty,
  stockModel,
  withDrift,
} from "@bulkhead/core/mscs";
import { missingPrograms } from "@bulkhead/runtime/machine";
import { describe, expect, it } from "vitest";
import { type Simulation, simulate } from "../testing/simulate.ts";
import { parseXml, renderXml, type XmlElement } from "../xml.ts";
import { inspectCib } from "./inspect.ts";
import { mergeCib } from "./merge.ts";
import { readCib } from "./read.ts";
import { modelToWrite } from "./trials.ts";
import {
  changesAgents,
  isHeld,
  isQuiet,
  modelFor,
  outdatedMembers,
  withHold,
  withLatestRevision,
  withoutHold,
} from "./upgrade.ts";
import { modelDigest, newCib } from "./write.ts";

const hasScheduler = (await missingPrograms(["crm_simulate"])).length === 0;
const stored = (name: string) => readFileSync(new URL(`testdata/${name}`, import.meta.url), "utf8");
const policy = JSON.parse(stored("revisions.policy.json")) as MscsPolicy;
const otherPolicy = {
  ...policy,
  groups: policy.groups.map((group) => ({ ...group, preferredOwners: ["db-2"] })),
};
const inspect = (live: XmlElement) => inspectCib(live, modelFor(live, policy));
const raise = (live: XmlElement) => withLatestRevision(live, policy);

it.each([
  ["made", ["e0c84511637b4796", "9311e5e9364c2d96", "ee742ba5515222b7", "272b16d30b45838d"]],
  ["adopted", ["9fc0db69c40a4633", "7335960628fd4873", "fd914400bf2d324c", "a44e3d28c801a02c"]],
] as const)("agrees with 0.6.0 on the digest of each revision, for a pair that was %s", (engine, digests) => {
  const models = digests.map((_, revision) =>
    recordedModel({ ...policy, engine }, (name) => (name === revisionProperty ? String(revision) : null)),
  );
  expect(models.map(modelDigest)).toEqual(digests);
  expect(modelDigest(compileCib({ ...policy, engine }))).toBe(digests.at(-1));
});

describe.each([0, 1, 2])("a CIB of revision %i", (revision) => {
  const text = stored(`revision-${revision}.cib.xml`);
  const live = parseXml(text, "cib");

  it("is recognized by its policy, without drift", () => {
    expect(inspect(live)).toMatchObject({ isSamePolicy: true, drift: [], foreign: [] });
    expect(inspectCib(live, modelFor(live, otherPolicy)).isSamePolicy).toBe(false);
    expect(withDrift(policy, readCib(live).model)).toEqual(policy);
  });

  it("is raised to the CIB of a new pair", () => {
    expect(raise(live)).toEqual(parseXml(newCib(compileCib(policy)), "cib"));
    expect(changesAgents(live, policy)).toBe(revision === 0);
  });

  it("keeps a manual change when it is raised", () => {
    const changed = raise(parseXml(text.replace("10.77.0.51", "10.77.0.59"), "cib"));
    expect(inspect(changed).differences).toMatchObject([{ wanted: "10.77.0.51", found: "10.77.0.59" }]);
  });

  it("gets the latest revision with a new policy, unless that would replace a stock agent", () => {
    const written = mergeCib(live, modelToWrite(live, otherPolicy));
    const model = revision === 0 ? stockModel(otherPolicy) : compileCib(otherPolicy);
    expect(inspectCib(written, model)).toMatchObject({ isSamePolicy: true, drift: [], foreign: [] });
  });

  it.skipIf(!hasScheduler)("restarts no group when it is raised", async () => {
    await simulate(text, async (pair) => {
      await start(pair);
      if (revision === 0) {
        await pair.edit((cib) => withHold(cib, Date.now() + 300_000));
        await pair.step();
        await pair.edit(raise);
        await pair.step();
        expect(groupActions(pair)).toEqual([]);
        await pair.edit((cib) => withoutHold(reprobed(cib)));
      } else await pair.edit(raise);
      expect(outdatedMembers(await pair.cib())).toEqual([]);
      await pair.step();
      const gates = ["files.ip.gate start on db-1", "sql.ip.gate start on db-1"];
      expect(groupActions(pair).sort()).toEqual(revision < 2 ? gates : []);
    });
  });
});

describe("the hold", () => {
  const text = stored("revision-0.cib.xml");

  it.skipIf(!hasScheduler)("is needed, because Pacemaker restarts a disk whose agent changes", async () => {
    await simulate(text, async (pair) => {
      await start(pair);
      await pair.edit(raise);
      await pair.step();
      expect(pair.actions()).toContain("files.disk stop on db-1");
    });
  });

  it("is quiet once its monitors are canceled, despite records from a failure or a move", () => {
    const disk = "files.disk";
    const withRecord = (id: string, call = 9) => {
      const record = `<lrm_resource id="${disk}"><lrm_rsc_op id="${disk}_last_0" interval="0" call-id="5"/><lrm_rsc_op id="${disk}_${id}" interval="10000" call-id="${call}"/></lrm_resource>`;
      const state = `<node_state uname="db-1" in_ccm="true" crmd="online" join="member"><lrm><lrm_resources>${record}</lrm_resources></lrm></node_state>`;
      return parseXml(text.replace(/<status ?\/>/, `<status>${state}</status>`), "cib");
    };
    expect(isQuiet(withRecord("monitor_10000"))).toBe(false);
    expect(isQuiet(withRecord("monitor_10000", -1))).toBe(false);
    expect(isQuiet(withRecord("monitor_10000", 4))).toBe(true);
    expect(isQuiet(withRecord("last_failure_0"))).toBe(true);
  });

  it("is no drift, and leaves no trace", () => {
    const live = parseXml(text, "cib");
    const held = withHold(live, 0);
    expect(isHeld(held)).toBe(true);
    expect(inspect(held).drift).toEqual([]);
    expect(withoutHold(held)).toEqual(live);
  });
});

async function start(pair: Simulation): Promise<void> {
  await pair.setAttribute("master-sql.db", [10, 5]);
  await pair.step();
  expect([pair.ownerOf("files.nfs"), pair.primaryOf("sql.db")]).toEqual(["db-1", "db-1"]);
}

const groupActions = (pair: Simulation) => pair.actions().filter((action) => !action.startsWith("fence-"));

/** The history after the new agents have found their resources as they were. crm_simulate's probes find nothing running. */
function reprobed(cib: XmlElement): XmlElement {
  const text = renderXml(cib)
    .replaceAll('provider="heartbeat" type="Filesystem"', 'provider="bulkhead" type="filesystem"')
    .replaceAll('provider="heartbeat" type="exportfs"', 'provider="bulkhead" type="nfs-share"');
  return parseXml(text, "cib");
}
