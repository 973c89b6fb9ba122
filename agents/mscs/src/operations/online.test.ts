/** Online commands, and commands to resources with custom IDs in an adopted pair. */

import { writeFile } from "node:fs/promises";
import type { PairCommand, PairOperation } from "@bulkhead/core/mscs";
import { expect, it } from "vitest";
import { authkey, createHarness, type Harness, nodePolicy, policy } from "../testing/harness.ts";

const secrets = { corosyncAuthkey: authkey };

async function give(it: Harness, verb: PairCommand["verb"], object: PairCommand["object"]) {
  const command: PairCommand = { verb, object, to: null, mode: null, deadlineS: 2 };
  const args = { id: `${verb} ${object.name}`, by: "anna", order: JSON.stringify(command), wait: "true" };
  const { code, message, data } = await it.module.command("mscs.order", args);
  return { code, message, act: data as PairOperation };
}

function withFailures(it: Harness, failCount: number): void {
  const [group] = it.runner.view.groups;
  const resources = group!.resources.map((item) => ({ ...item, failCount }));
  it.runner.view = { ...it.runner.view, groups: [{ ...group!, resources }] };
}

it.each([
  [0, false],
  [4, true],
])("with %i recorded failures, clears them first: %s", async (failCount, isForgotten) => {
  await using it = await createHarness();
  await it.module.apply(nodePolicy(), secrets);
  withFailures(it, failCount);
  expect(await give(it, "online", { kind: "group", name: "sql" })).toMatchObject({ code: "ok" });
  expect(it.runner.tools.includes("crm_resource --cleanup --resource sql")).toBe(isForgotten);
});

it("gives up a start that doesn't end, when the group is taken offline", async () => {
  await using it = await createHarness();
  await it.module.apply(nodePolicy(), secrets);
  const [group] = it.runner.view.groups;
  const resources = group!.resources.map((item) => ({ ...item, state: "pending" as const }));
  it.runner.view = { ...it.runner.view, groups: [{ ...group!, state: "pending", resources }] };
  const order = (verb: string, wait: string) => {
    const command = { verb, object: { kind: "group", name: "sql" }, to: null, mode: null, deadlineS: 600 };
    return it.module.command("mscs.order", { id: verb, by: "anna", order: JSON.stringify(command), wait });
  };
  expect((await order("online", "false")).data).toMatchObject({ state: "running" });
  expect((await order("offline", "false")).data).toMatchObject({ state: "running" });
  expect((await order("online", "true")).data).toMatchObject({
    state: "failed",
    message: expect.stringContaining("taken offline"),
  });
});

it("uses the existing CIB ID of a resource in an adopted pair", async () => {
  await using it = await createHarness();
  await writeFile(it.paths.corosyncConf, "totem { cluster_name: hand }\n");
  await it.module.apply(nodePolicy({ ...policy, engine: "adopted" }), {});
  await give(it, "fail", { kind: "resource", name: "sql/ip" });
  expect(it.runner.tools).toContain("crm_resource --fail --resource ip --node db-1");
});
