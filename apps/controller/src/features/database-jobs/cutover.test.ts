import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, it } from "vitest";
import { admin, DatabaseRig, sql } from "./testing/database-rig.ts";
import { nodes } from "./testing/model-pair.ts";

const request = { ...sql, isSourceLost: false };
const open = () => DatabaseRig.open({ data: "source", backup: null });
const primaries = ({ pair }: DatabaseRig) => nodes.filter((node) => pair.at(node).runs === "primary");

async function begin(): Promise<[DatabaseRig, object]> {
  const rig = await open();
  rig.pair.source = "refused";
  return [rig, await rig.api.cutOver(admin, request)];
}

it.each([
  ["writable", true, "still takes writes"],
  ["silent", false, "cannot be reached"],
] as const)("refuses at once while the source is %s", async (source, isSourceLost, reason) => {
  const rig = await open();
  rig.pair.source = source;
  const answer = await rig.api.cutOver(admin, { ...sql, isSourceLost });
  expect(answer).toMatchObject({
    refusals: [{ rule: "B-database-job", reason: expect.stringContaining(reason) }],
  });
  expect(rig.stored("database")).toEqual([]);
});

it("promotes the node that is further ahead, after one round of requests and no timer", async () => {
  const rig = await open();
  rig.pair.source = "refused";
  rig.pair.at("db-2").position++;
  const started = await rig.api.cutOver(admin, request);
  for (let turn = 0; turn < 3; turn++) await nextTurn();
  expect(rig.pair.asked).toEqual(["source db-1", "source db-2", "cutOver db-2"]);
  const row = await rig.end(started);
  expect(row.steps.map(({ name }) => name)).toEqual(["Promote db-2", "Wait until the pair is protected"]);
  expect([row.state, primaries(rig), rig.pair.isProtected]).toEqual(["done", ["db-2"], true]);
  expect(await rig.api.cutOver(admin, request)).toHaveProperty("refusals");
});

const seconds = [0, 1, 2, 3];

it.each(seconds.flatMap((second) => [null, ...nodes].map((node) => [second, node] as const)))(
  "continues when the controller is killed after %i s, with the node %s",
  async (second, node) => {
    const [rig, started] = await begin();
    await rig.pass(second);
    await rig.restart(() => node && rig.pair.kill(node));
    await rig.pass(30);
    if (node) rig.pair.at(node).isUp = true;
    expect((await rig.end(started)).state).toBe("done");
    expect([primaries(rig).length, rig.pair.violations, rig.errors]).toEqual([1, [], []]);
    expect(rig.pair.asked).not.toContain("cutOver db-2");
  },
);

it("halts if the source has started again while the controller was down", async () => {
  const [rig, started] = await begin();
  await rig.restart(() => {
    rig.pair.at("db-1").hasCutoverRequest = false;
    rig.pair.source = "writable";
  });
  const row = await rig.end(started);
  expect(row.message).toMatch(/still takes writes.* bulkhead database cutover data\/sql again/);
  expect([row.state, primaries(rig), rig.pair.violations]).toEqual(["failed", [], []]);
});

it("leaves the other node to the admin if the chosen one stays down", async () => {
  const [rig, started] = await begin();
  rig.pair.kill("db-1");
  expect([(await rig.end(started)).state, primaries(rig)]).toEqual(["failed", []]);
  const row = await rig.end(await rig.api.cutOver(admin, { ...sql, isSourceLost: true }));
  expect([row.message, primaries(rig)]).toEqual([
    expect.stringMatching(/takes writes.*not protected/),
    ["db-2"],
  ]);
});

it.each([0, 1, 2, 3, 4, 5, 6, 7, 8])("copies the source again, with a restart after %i s", async (second) => {
  const rig = await open();
  const started = await rig.api.follow(admin, sql);
  await rig.pass(second);
  await rig.restart();
  expect((await rig.end(started)).state).toBe("done");
  for (const node of nodes) expect(rig.pair.at(node)).toMatchObject({ runs: "follower", kept: ["source"] });
  expect(rig.pair.violations).toEqual([]);
});

it("keeps its copy while the source is down, and its own data while it takes writes", async () => {
  const rig = await open();
  rig.pair.source = "refused";
  expect(JSON.stringify(await rig.api.follow(admin, sql))).toContain("may be the only one");
  await rig.end(await rig.api.cutOver(admin, request));
  expect(JSON.stringify(await rig.api.follow(admin, sql))).toContain("It takes writes on db-1");
});
