/** Checks a CIB with every resource type and group property using crm_verify. */

import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { compileCib, exampleSettings, type MscsGroup, type MscsResource } from "@bulkhead/core/mscs";
import { sampleCommon, sampleGroup, samplePair, sampleRestart } from "@bulkhead/core/mscs/testing/sample";
import { execute, missingPrograms } from "@bulkhead/runtime/machine";
import { expect, it } from "vitest";
import { parseXml, renderXml } from "../xml.ts";
import { mergeCib } from "./merge.ts";
import { newCib } from "./write.ts";

const hasChecker = (await missingPrograms(["crm_verify"])).length === 0;

/** Chains the resources, so that the group is a single sequence. */
const everyType: MscsResource[] = exampleSettings.map((own, index, all) => ({
  ...sampleCommon(
    own.type,
    all.slice(Math.max(0, index - 1), index).map(({ type }) => type),
  ),
  ...own,
}));
const everyProperty: Partial<MscsGroup> = {
  preferredOwners: ["db-2", "db-1"],
  failback: { allow: true, windowHours: [22, 4] },
  priority: "noAutoStart",
  antiAffinity: ["heavy"],
};
const ruled = (name: string, change: Partial<MscsResource["restart"]>): MscsResource => ({
  ...sampleCommon(name),
  type: "genericScript",
  script: "/srv/run",
  user: "root",
  restart: { ...sampleRestart, delayMs: 2000, ...change },
  pendingTimeoutS: 7,
  looksAliveS: 3,
  isAliveS: 3,
  retryAfterS: null,
});

/** Marks the pair as quorate, because crm_verify would otherwise warn. */
async function verify(text: string) {
  const directory = await mkdtemp(join(tmpdir(), "bulkhead-verify-"));
  try {
    const file = join(directory, "cib.xml");
    await writeFile(file, text.replace("<cib ", `<cib have-quorum="1" `));
    return await execute("crm_verify", ["-VV", "-x", file]);
  } finally {
    await rm(directory, { recursive: true });
  }
}

it.skipIf(!hasChecker)("accepts a sequence of every type, and every property", async () => {
  const groups = [
    sampleGroup({ name: "all", resources: everyType, ...everyProperty }),
    sampleGroup({ name: "apart", resources: [ruled("a", { action: "none" })], antiAffinity: ["heavy"] }),
    sampleGroup({
      name: "line",
      resources: [ruled("a", {}), { ...ruled("b", { action: "restart" }), dependsOn: ["a"] }],
    }),
  ];
  const device = { agent: "fence_dummy", parameters: {}, nodes: {} };
  const fencing = { ...device, fallbacks: [device], watchdog: true };
  const model = compileCib(samplePair({ groups, fencing }));
  expect(await verify(newCib(model))).toMatchObject({ code: 0, stderr: "" });
  const merged = renderXml(mergeCib(parseXml(newCib(model), "cib"), model));
  expect(await verify(merged)).toMatchObject({ code: 0, stderr: "" });
});

it.skipIf(!hasChecker)("gives only the warning from decision 0009 for a tree", async () => {
  const group = sampleGroup({ name: "tree", resources: [ruled("a", {}), ruled("b", {})] });
  const { stderr } = await verify(newCib(compileCib(samplePair({ groups: [group] }))));
  const summary = /config may not be valid|^Configuration invalid \(with warnings\)$/;
  const lines = stderr.split("\n").filter((line) => line !== "" && !summary.test(line));
  expect(lines).toHaveLength(1);
  expect(lines[0]).toContain("'ordered' group meta-attribute is deprecated");
});
