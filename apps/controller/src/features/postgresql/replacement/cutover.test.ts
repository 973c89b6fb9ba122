import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, it } from "vitest";
import { admin, DatabaseRig, sql } from "../testing/database-rig.ts";
import { nodes } from "../testing/model-pair.ts";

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

it("promotes the node that is further ahead, without repeating a request or waiting for a timer", async () => {
  const rig = await open();
  rig.pair.source = "refused";
  rig.pair.at("db-2").position++;
  const started = await rig.api.cutOver(admin, request);
  for (let turn = 0; turn < 3; turn++) await nextTurn();
  expect(rig.pair.asked).toEqual([
    "compare db-1",
    "compare db-2",
    "source db-1",
    "source db-2",
    "cutOver db-2",
  ]);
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

const finding = { isError: true, message: "The source has a slot.", fix: "Drop it." };
const same = { findings: [], settings: {}, clients: null };

it.each([
  ["a difference", { ...same, findings: [finding] }, "has a slot"],
  ["a check that could not run", null, "could not compare itself"],
])("sets no data aside after %s", async (_, comparison, reason) => {
  const rig = await open();
  rig.pair.comparison = comparison;
  for (const answer of [await rig.api.planFollow(sql), await rig.api.follow(admin, sql)])
    expect(answer).toMatchObject({ refusals: [{ reason: expect.stringContaining(reason) }] });
  expect(rig.stored("database")).toEqual([]);
});

it.each([
  ["a difference", { ...same, findings: [finding] }, "has a slot"],
  ["a setting", { ...same, settings: { work_mem: "7MB" } }, "work_mem"],
  ["MD5 passwords", { ...same, clients: ["host all all samenet md5"] }, "MD5"],
])("names %s before the source is stopped, and still refuses afterward", async (_, comparison, reason) => {
  const rig = await open();
  rig.pair.comparison = comparison;
  const refused = { refusals: [{ reason: expect.stringContaining(reason) }] };
  expect(await rig.api.planCutover(sql)).toEqual(comparison);
  expect(await rig.api.cutOver(admin, request)).toMatchObject(refused);
  rig.pair.source = "refused";
  for (const isSourceLost of [false, true])
    expect(await rig.api.cutOver(admin, { ...sql, isSourceLost })).toMatchObject(refused);
  rig.pair.source = "silent";
  expect((await rig.end(await rig.api.cutOver(admin, { ...sql, isSourceLost: true }))).state).toBe("done");
});

it("asks an agent of 0.6.0 for no comparison, and cuts over without one only if the source is lost", async () => {
  const rig = await open();
  rig.pair.agentLevel = 1;
  expect(JSON.stringify(await rig.api.follow(admin, sql))).toContain("too old");
  rig.pair.source = "refused";
  expect(JSON.stringify(await rig.api.cutOver(admin, request))).toContain("too old");
  expect((await rig.end(await rig.api.cutOver(admin, { ...sql, isSourceLost: true }))).state).toBe("done");
  expect(rig.pair.asked).not.toContain("compare db-1");
});
