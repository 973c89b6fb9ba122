import { randomFrom } from "@bulkhead/testkit/random";
import { expect, it } from "vitest";
import { admin, DatabaseRig, sql } from "../testing/database-rig.ts";
import { nodes } from "../testing/model-pair.ts";

const request = { ...sql, version: 17 };

async function begin(): Promise<[DatabaseRig, { id: string }]> {
  const rig = await DatabaseRig.open();
  await rig.pass(20);
  return [rig, (await rig.api.upgrade(admin, request)) as { id: string }];
}

async function expectServing(rig: DatabaseRig, data: string): Promise<void> {
  await rig.pass(5);
  const { pair, errors } = rig;
  expect([nodes.map((node) => pair.at(node).data), pair.isProtected, pair.violations, errors]).toEqual([
    [data, data],
    true,
    [],
    [],
  ]);
}

it("rehearses before it stops, switches the replica first, and ends with one backup and its test", async () => {
  const [rig, started] = await begin();
  const before = rig.pair.finished.length;
  expect((await rig.end(started)).message).toMatch(/^data\/sql runs PostgreSQL 17\. db-2 keeps the old data/);
  await expectServing(rig, "upgraded");
  await rig.pass(20);
  expect(rig.pair.finished.slice(before).filter((task) => !/^(install|prepare)/.test(task))).toEqual([
    "rehearse-upgrade db-1",
    "convert db-1",
    "switch-version db-2",
    "switch-version db-1",
    "finish-upgrade db-1",
    "analyze db-1",
    "back-up witness-1",
    "test-restore witness-1",
  ]);
});

it("says what is lost, and refuses an older version, too little room and a lost replica", async () => {
  const rig = await DatabaseRig.open();
  const reason = async (version = 17) => JSON.stringify(await rig.api.planUpgrade({ ...sql, version }));
  expect(await reason()).toMatch(/All replication slots are removed.*reports/);
  expect(await reason(15)).toContain("already has PostgreSQL 15");
  rig.pair.at("db-2").shortage = "It is full.";
  expect(await reason()).toContain("db-2 could not hold a second copy");
  rig.pair.kill("db-2");
  expect(await reason()).toContain("db-2 is not connected");
});

it.each(["install-server", "rehearse-upgrade", "convert", "switch-version"] as const)(
  "serves the old version if %s fails",
  async (kind) => {
    const [rig, started] = await begin();
    rig.pair.failing.add(kind);
    expect((await rig.end(started)).message).toMatch(/still has PostgreSQL 15, with every commit\.$/);
    await expectServing(rig, "current");
  },
);

it("serves the old version if the new one doesn't start", async () => {
  const [rig, started] = await begin();
  rig.pair.isNewVersionBroken = true;
  expect((await rig.end(started)).message).toMatch(/"Bring the database online".*still has PostgreSQL 15/);
  await expectServing(rig, "current");
});

it("names a node that it cannot return to the old version", async () => {
  const [rig, started] = await begin();
  rig.pair.isNewVersionBroken = true;
  rig.pair.failing.add("undo-upgrade");
  expect((await rig.end(started)).message).toMatch(
    /db-1 has not returned to PostgreSQL 15.*is not serving yet/,
  );
  expect(rig.pair.at("db-2").kept).toEqual(["current"]);
});

it.each(Array.from({ length: 30 }, (_, seed) => seed))(
  "ends with one whole version after restarts, power losses and a cancellation (seed %i)",
  async (seed) => {
    const random = randomFrom(seed);
    const [rig, started] = await begin();
    for (let fault = 0; fault < 3; fault++) {
      await rig.pass(random.between(1, 8));
      const kind = random.pick(["restart", "restart", "power", "cancel"]);
      if (kind === "restart") await rig.restart();
      else if (kind === "cancel") await rig.jobs.services?.("").jobs?.cancel(admin, started.id);
      else {
        const node = random.pick(nodes);
        rig.pair.kill(node);
        await rig.pass(random.between(1, 20));
        rig.pair.at(node).isUp = true;
      }
    }
    const { message } = await rig.end(started);
    await expectServing(rig, rig.pair.hasNewVersionRun ? "upgraded" : "current");
    expect(message).toMatch(
      rig.pair.hasNewVersionRun ? /runs PostgreSQL 17|has not returned/ : /still has PostgreSQL 15/,
    );
  },
);
