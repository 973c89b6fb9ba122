/** Each missing prerequisite is reported with its fix. */

import { withPostgresPrograms } from "@bulkhead/agent-postgresql/programs";
import { distributionOf } from "@bulkhead/core/fleet";
import { sampleCommon, sampleGroup, samplePair } from "@bulkhead/core/mscs/testing/sample";
import { missingPrograms } from "@bulkhead/runtime";
import { expect, it } from "vitest";
import { policy } from "../../testing/harness.ts";
import { checkPairNode } from "./catalog.ts";
import { missingHelperPrograms } from "./helper-programs.ts";
import { missingPromotion } from "./promotion.ts";

it("names a missing fence agent, or the package to install first", async () => {
  const lacking = { ...policy, fencing: { agent: "fence_not_there", parameters: {}, nodes: {} } };
  await expect(checkPairNode(lacking)).rejects.toThrow(/fence_not_there|apt-get install/);
});

const disk = sampleGroup().resources.filter(({ type }) => type === "filesystem");
const withDisk = { ...policy, groups: [{ ...policy.groups[0]!, resources: disk }] };
const without = (absent: string) => (programs: readonly string[]) =>
  Promise.resolve(programs.filter((program) => program === absent));

it.each([
  ["modprobe", "kmod"],
  ["fuser", "psmisc"],
])(
  "names the package of %s for a pair that mounts a file system, and only for such a pair",
  async (program, name) => {
    await expect(checkPairNode(withDisk, without(program))).rejects.toThrow(new RegExp(`install .* ${name}`));
    await expect(checkPairNode(policy, without(program))).resolves.toBeUndefined();
  },
);

it("names every kind of missing prerequisite in one refusal", async () => {
  const lacking = { ...withDisk, fencing: { agent: "fence_not_there", parameters: {}, nodes: {} } };
  const missing = async (programs: readonly string[]) => programs.filter((name) => /fence_|fuser/.test(name));
  for (const running of [null, policy])
    await expect(checkPairNode(lacking, missing, running)).rejects.toThrow(/fence_not_there.*psmisc/);
});

it("names bash for a replicated database, whose lease is renewed by it", async () => {
  const resources = [{ ...sampleCommon, type: "replicatedPostgresql", name: "db" }] as never;
  const found = await missingHelperPrograms(
    { ...policy, fencing: null, groups: [{ ...policy.groups[0]!, resources }] },
    { distribution: distributionOf("ID=debian"), missing: without("bash") },
  );
  expect(found.map(({ fix }) => fix)).toEqual([expect.stringMatching(/install .* bash$/)]);
});

it("refuses a running node only for prerequisites that a new policy adds", async () => {
  await expect(
    checkPairNode({ ...withDisk, tokenMs: 5000 }, without("fuser"), withDisk),
  ).resolves.toBeUndefined();
  await expect(checkPairNode(withDisk, without("fuser"), policy)).rejects.toThrow("psmisc");
});

it("finds the programs of a fence agent in its metadata and its parameters", async () => {
  const defaults = {
    ipmitool_path: "/usr/bin/ipmitool",
    ssh_path: "/usr/bin/ssh",
    sudo_path: "/usr/bin/sudo",
  };
  const missingItems = async (
    parameters: Record<string, string>,
    needsUnfencing = false,
  ): Promise<string[]> => {
    const found = await missingHelperPrograms(
      { ...policy, groups: [], fencing: { agent: "fence_x", parameters, nodes: {} } },
      {
        distribution: distributionOf("ID=debian"),
        missing: (paths) => Promise.resolve(paths.filter((path) => path.startsWith("/usr"))),
      },
      (name) => Promise.resolve({ name, defaults, needsUnfencing }),
    );
    return found.map(({ text, fix }) => `${text}. ${fix}`);
  };
  const own = { ipmitool_path: "/opt/ipmitool" };
  expect(await missingItems({})).toEqual([
    expect.stringMatching(/fence_x needs \/usr\/bin\/ipmitool.*install .* ipmitool$/),
  ]);
  expect(await missingItems(own)).toEqual([]);
  expect(await missingItems({ ...own, ssh: "1" })).toEqual([expect.stringContaining("openssh-client")]);
  expect(await missingItems(own, true)).toEqual([expect.stringContaining("unfenced")]);
});

it("does not change a policy that has no PostgreSQL or sets binDir", async () => {
  expect(await withPostgresPrograms(policy)).toBe(policy);
});

it.skipIf((await missingPrograms(["/usr/lib/ocf/resource.d/pacemaker/Stateful"])).length > 0)(
  "refuses to replicate a resource whose agent cannot promote",
  async () => {
    const resources = ["Stateful", "Dummy"].map((name) => ({
      ...sampleCommon(name),
      type: "ocf" as const,
      agent: `ocf:pacemaker:${name}`,
      parameters: {},
      holdsSharedDisk: false,
      runs: "replicated" as const,
    }));
    expect(await missingPromotion(samplePair({ groups: [sampleGroup({ resources })] }))).toMatchObject([
      {
        text: "Resource Dummy of group sql has runs: replicated, but ocf:pacemaker:Dummy has no promote action",
      },
    ]);
  },
);
