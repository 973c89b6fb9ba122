import { describe, expect, it } from "vitest";
import { admin, DatabaseRig, sql } from "../testing/database-rig.ts";
import { nodes } from "../testing/model-pair.ts";

const request = { ...sql, at: 5_000, backup: null, confirm: "data/sql" };
const steps = [
  "Archive the latest WAL",
  "Restore the backup on db-1",
  "Take the database offline",
  "Finish the recovery",
  "Set the data aside on db-2",
  "Switch to the restored data on db-1",
  "Bring the database online",
  "Wait until the pair is protected",
];

async function begin(): Promise<[DatabaseRig, { id: string }]> {
  const rig = await DatabaseRig.open();
  return [rig, (await rig.api.restore(admin, request)) as { id: string }];
}

async function reach(rig: DatabaseRig, name: string): Promise<void> {
  const hasBegun = () =>
    rig.stored("database")[0]?.steps.some((step) => step.name === name && step.state !== "pending");
  for (let second = 0; second < 60 && !hasBegun(); second++) await rig.pass(1);
}

function expectRestored({ pair, errors }: DatabaseRig): void {
  expect(nodes.map((node) => pair.at(node))).toMatchObject(
    nodes.map(() => ({ data: "restored", kept: ["current"] })),
  );
  expect([pair.isProtected, pair.violations, errors]).toEqual([true, [], []]);
}

const cancel = (rig: DatabaseRig, id: string) => rig.jobs.services?.("").jobs?.cancel(admin, id);

it("restores, keeps the previous data, ends protected, and then proves a new backup", async () => {
  const [rig, started] = await begin();
  const row = await rig.end(started);
  expect(row.steps.map(({ name, state }) => `${name}: ${state}`)).toEqual(
    steps.map((name) => `${name}: done`),
  );
  expect(row.message).toMatch(/^data\/sql is restored to .* DATA\.old-\d{8}T\d{6}Z/);
  expectRestored(rig);
  await rig.pass(20);
  expect(rig.stored("backup")).toMatchObject([{ state: "done", title: "Backup of data/sql" }]);
  expect(rig.backups.proofRisks("data")).toEqual([]);
});

it("says which commit is the last, and what else goes back", async () => {
  const rig = await DatabaseRig.open();
  rig.releases.push({ startedAt: 1_000, finishedAt: 2_000 }, { startedAt: 6_000, finishedAt: 7_000 });
  const { consequences } = (await rig.api.planRestore(request)) as { consequences: string[] };
  expect(consequences.join("\n")).toMatch(
    /last commit .* 00:00:04 UTC[^]*1 release .* 00:00:06 UTC[^]*slots .* reports[^]*prices in shop/,
  );
  expect((await rig.end(await rig.api.restore(admin, request))).message).toContain(
    "Its last commit is from 1970-01-01 00:00:04 UTC.",
  );
});

it("says that the slots and subscriptions of a server that is down are unknown", async () => {
  const rig = await DatabaseRig.open({ data: null });
  expect(await rig.api.planRestore(request)).toMatchObject({
    consequences: expect.arrayContaining([expect.stringContaining("slots and subscriptions are unknown")]),
  });
});

it("audits a canceled restore as failed, with its state", async () => {
  const [rig, started] = await begin();
  await cancel(rig, started.id);
  await rig.end(started);
  expect(rig.events.filter(({ action }) => action === "database.finish")).toMatchObject([
    { outcome: "failed", detail: { state: "canceled" } },
  ]);
});

it("changes nothing if the other node has no room, before or after the replay", async () => {
  const [rig, started] = await begin();
  rig.pair.at("db-2").shortage = "It needs 9 MB.";
  expect((await rig.end(started)).message).toMatch(
    /db-2 could not copy the restored data. It needs 9 MB. The data of data\/sql is unchanged/,
  );
  expect(rig.pair.finished).not.toContain("finish-restore db-1");
  expect(JSON.stringify(await rig.api.restore(admin, request))).toMatch(/refusals.*db-2 could not copy/);
});

it("restores onto two empty nodes", async () => {
  const rig = await DatabaseRig.open({ data: null });
  const row = await rig.end(await rig.api.restore(admin, { ...request, at: null }));
  expect([row.state, row.steps[0]?.state]).toEqual(["done", "skipped"]);
  expect(nodes.map((node) => rig.pair.at(node).data)).toEqual(["restored", "restored"]);
});

it("restores a database that an admin took offline", async () => {
  const rig = await DatabaseRig.open();
  rig.command({ verb: "offline" });
  await rig.pass(2);
  expect((await rig.end(await rig.api.restore(admin, request))).state).toBe("done");
  expectRestored(rig);
});

describe.each(Array.from({ length: 16 }, (_, second) => second))("%i s into a restore", (second) => {
  it("continues after the controller is killed, and repeats no task", async () => {
    const [rig, started] = await begin();
    await rig.pass(second);
    await rig.restart();
    expect((await rig.end(started)).state).toBe("done");
    expectRestored(rig);
    expect(new Set(rig.pair.finished).size).toBe(rig.pair.finished.length);
  });

  it.each(nodes)("continues after %s has rebooted", async (node) => {
    const [rig, started] = await begin();
    await rig.pass(second);
    await rig.restart(() => rig.pair.kill(node));
    await rig.pass(30);
    rig.pair.at(node).isUp = true;
    expect((await rig.end(started)).state).toBe("done");
    await rig.pass(3);
    expectRestored(rig);
  });
});

it.each([
  [
    "Restore the backup on db-1",
    "db-1",
    /is unchanged\. To try again, run bulkhead database restore data\/sql --to 1970-01-01T00:00:05\.000Z\./,
    false,
  ],
  ["Finish the recovery", "db-1", /is unchanged/, false],
  ["Set the data aside on db-2", "db-2", /No data was deleted.* Keep data\/sql offline/, true],
  [
    "Switch to the restored data on db-1",
    "db-1",
    /run bulkhead database restore data\/sql --to \S+ again/,
    true,
  ],
  ["Bring the database online", "db-1", /is replaced, but .* bulkhead mscs online/, false],
  ["Wait until the pair is protected", "db-2", /is restored to .* not protected yet/, false],
])("halts at %s if %s stays down, and names the next step", async (...[name, node, next, isOffline]) => {
  const [rig, started] = await begin();
  await reach(rig, name);
  rig.pair.kill(node);
  const row = await rig.end(started);
  expect([row.state, rig.pair.isOrderedOffline]).toEqual(["failed", isOffline]);
  expect(row.message).toContain(`Halted at the step "${name}"`);
  expect(row.message).toMatch(next);
  rig.pair.at(node).isUp = true;
  await rig.pass(3);
  expect((await rig.end(await rig.api.restore(admin, request))).state).toBe("done");
  for (const { data, kept } of nodes.map((one) => rig.pair.at(one)))
    expect([data, kept[0]]).toEqual(["restored", "current"]);
  expect(rig.pair.violations).toEqual([]);
});

it.each(["prepare-restore", "finish-restore"] as const)(
  "serves the previous data again if %s fails",
  async (kind) => {
    const [rig, started] = await begin();
    rig.pair.failing.add(kind);
    const row = await rig.end(started);
    await rig.pass(3);
    expect(row.message).toContain(`${kind}: failed. The data of data/sql is unchanged.`);
    expect(rig.pair.at("db-1")).toMatchObject({ data: "current", staged: null, runs: "primary" });
  },
);

it("can be canceled until the data is switched", async () => {
  const [rig, started] = await begin();
  await reach(rig, "Finish the recovery");
  await cancel(rig, started.id);
  await rig.restart();
  expect((await rig.end(started)).state).toBe("canceled");
  expect([rig.pair.isOrderedOffline, rig.pair.at("db-1").staged]).toEqual([false, null]);

  const [other, { id }] = await begin();
  await reach(other, "Set the data aside on db-2");
  expect(await cancel(other, id)).toMatchObject({ refusals: [{ rule: "B-job-cancel" }] });
});

it("refuses to start the group in between, and halts if a node starts it anyway", async () => {
  const [rig, started] = await begin();
  await reach(rig, "Finish the recovery");
  expect(rig.command({ verb: "online" })).toMatchObject({ refusals: [{ rule: "B-database-job" }] });
  rig.pair.isOrderedOffline = false;
  expect((await rig.end(started)).message).toContain("was brought online during the job");
  expect(nodes.map((node) => rig.pair.at(node).data)).toEqual(["current", "current"]);
});

it("says what a restore loses, and refuses what it cannot do", async () => {
  const rig = await DatabaseRig.open();
  const reason = async (change: object) =>
    ((await rig.api.restore(admin, { ...request, ...change })) as { refusals: { reason: string }[] })
      .refusals[0]?.reason;
  expect(JSON.stringify(await rig.api.planRestore(request))).toMatch(
    /later commits are lost.*\/srv\/sql\.old-TIME/,
  );
  expect(await reason({ confirm: "yes" })).toContain("not confirmed");
  expect(await reason({ at: 8e15 })).toContain("in the future");
  expect(await rig.api.restore(admin, { ...request, group: "web" })).toHaveProperty("missing");
  rig.pair.kill("db-2");
  expect(await reason({})).toContain("db-2 is not connected");
  rig.pair.at("db-2").isUp = true;
  const both = await Promise.all([rig.api.restore(admin, request), rig.api.restore(admin, request)]);
  expect(both.map((answer) => "id" in answer)).toEqual([true, false]);
  expect(await rig.api.backUp(admin, { ...sql, testOnly: false })).toHaveProperty("refusals");
  expect(rig.events.filter(({ outcome }) => outcome === "refused")).toHaveLength(5);
});
