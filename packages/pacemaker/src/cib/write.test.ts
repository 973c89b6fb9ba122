/** The CIB text against its golden file, and against Pacemaker's own checkers where they are installed. */

import { compileCib, type MscsPolicy } from "@bulkhead/core/mscs";
import { execute, missingPrograms } from "@bulkhead/runtime/machine";
import { expect, it } from "vitest";
import { withCib } from "../testing/cib-file.ts";
import { everyType } from "../testing/every-type.ts";
import { pairPolicy, policyWith } from "../testing/policy.ts";
import { withNodesUp } from "../testing/simulate.ts";
import { modelDigest, newCib } from "./write.ts";

const checkers = ["crm_verify", "crm_simulate"];
const hasCheckers = (await missingPrograms(checkers)).length === 0;

it("matches the golden files, including one with every resource type and property", async () => {
  await expect(newCib(compileCib(pairPolicy))).toMatchFileSnapshot("testdata/pair.cib.xml");
  await expect(newCib(compileCib(everyType))).toMatchFileSnapshot("testdata/every-type.cib.xml");
  await expect(
    newCib(compileCib({ ...everyType, engine: "adopted", groups: everyType.groups.slice(1, 2) })),
  ).toMatchFileSnapshot("testdata/adopted.cib.xml");
});

it("changes its digest with the policy only", () => {
  const digest = (policy: MscsPolicy) => modelDigest(compileCib(policy));
  expect(digest(pairPolicy)).toBe(digest(structuredClone(pairPolicy)));
  expect(digest(policyWith({ preferredOwners: [] }))).not.toBe(digest(pairPolicy));
});

it.skipIf(!hasCheckers).each([
  ["window past midnight", pairPolicy],
  ["immediate failback", policyWith({ failback: { allow: true, windowHours: null } })],
  ["no preference", policyWith({ preferredOwners: [], failback: { allow: false, windowHours: null } })],
  ["no group", { ...pairPolicy, groups: [] }],
])("satisfies crm_verify: %s", async (_, policy) => {
  const checked = await withCib(newCib(compileCib(policy)), (file) =>
    execute("crm_verify", ["-V", "-x", file]),
  );
  expect(checked).toMatchObject({ code: 0, stderr: "" });
});

it.skipIf(!hasCheckers)("satisfies crm_verify with every type, except for one warning", async () => {
  const { code, stderr } = await withCib(newCib(compileCib(everyType)), (file) =>
    execute("crm_verify", ["-V", "-x", file]),
  );
  // crm_verify reports unordered groups as deprecated.
  expect(code).toBe(78);
  expect(stderr).not.toMatch(/error:|Errors found/);
});

it.skipIf(!hasCheckers)(
  "is scheduled on the preferred owner, and on the other one when that is down",
  async () => {
    const cib = withNodesUp(newCib(compileCib(policyWith({ preferredOwners: ["db-2", "db-1"] }))), [
      "db-1",
      "db-2",
    ]);
    const simulate = (...more: string[]) =>
      withCib(cib, (file) => execute("crm_simulate", ["-x", file, "-S", ...more]));
    expect((await simulate()).stdout).toMatch(/sql\.db\s+\(ocf:bulkhead:postgresql\):\s+Started db-2/);
    expect((await simulate("-d", "db-2")).stdout).toMatch(
      /sql\.db\s+\(ocf:bulkhead:postgresql\):\s+Started db-1/,
    );
  },
);

it.skipIf(!hasCheckers)("fails back to the preferred owner only within the failback window", async () => {
  const policy = policyWith({ failback: { allow: true, windowHours: [2, 4] } });
  const cib = withNodesUp(newCib(compileCib(policy)), ["db-1", "db-2"]);
  await withCib(cib, async (file) => {
    // Windows use the node's local time zone.
    const simulate = (...args: string[]) => execute("env", ["TZ=UTC", "crm_simulate", "-S", ...args]);
    const onPeer = `${file}.peer`;
    await simulate("-x", file, "-d", "db-1", "-t", "2026-11-22 12:00:00Z", "-O", onPeer);
    const ownerAt = async (time: string) => {
      const { stdout } = await simulate("-x", onPeer, "-u", "db-1", "-t", `2026-11-23 ${time}:00Z`);
      return stdout
        .match(/sql\.db\s.*Started (\S+)$/gm)
        ?.at(-1)
        ?.split(" ")
        .at(-1);
    };
    expect(await ownerAt("01:59")).toBe("db-2");
    expect(await ownerAt("02:00")).toBe("db-1");
    expect(await ownerAt("03:59")).toBe("db-1");
    expect(await ownerAt("04:00")).toBe("db-2");
  });
});
