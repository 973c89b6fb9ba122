import type { Problem } from "@bulkhead/core/problems";
import { expect, it } from "vitest";
import { admin, DatabaseRig, sql } from "../testing/database-rig.ts";

const dayMs = 86_400_000;
const problems = ({ backups }: DatabaseRig) => backups.problems().map(({ code }) => code);
const risks = ({ backups }: DatabaseRig) => backups.proofRisks("data").map(({ code }) => code);
const archiving = {
  code: "archiving-failing",
  place: { name: "data" },
  key: "data group archiving-failing sql/db",
} as Problem;

async function open(backup: object = {}): Promise<DatabaseRig> {
  const rig = await DatabaseRig.open({ backup });
  rig.pair.repository = "none";
  return rig;
}

it("takes and tests the first backup without raising a problem, and tests again a week later", async () => {
  const rig = await open();
  expect(risks(rig)).toEqual(["restore-unproven"]);
  for (let second = 0; second < 15; second++) {
    await rig.pass(1);
    expect([problems(rig), rig.backups.isExpected(archiving)]).toEqual([[], true]);
  }
  expect(rig.pair.finished).toEqual(
    ["back-up", "install-server", "test-restore"].map((kind) => `${kind} witness-1`),
  );
  await rig.restart();
  await rig.pass(3);
  expect([risks(rig), rig.backups.isExpected(archiving)]).toEqual([[], false]);
  expect(await rig.api.backup(sql)).toMatchObject({
    lastTest: { job: rig.stored("backup")[0]?.id },
    runningJob: null,
  });
  rig.clock.turn(7 * dayMs);
  await rig.pass(15);
  expect(rig.stored("backup").map(({ title }) => title)).toEqual([
    "Backup of data/sql",
    "Restore test of data/sql",
  ]);
});

it.each([1, 2, 3, 4, 5, 6, 7, 8])(
  "continues when the controller and the backup machine are killed after %i s",
  async (second) => {
    const rig = await open();
    await rig.pass(second);
    await rig.restart(() => rig.pair.kill("witness-1"));
    await rig.pass(20);
    rig.pair.at("witness-1").isUp = true;
    await rig.pass(20);
    expect([rig.stored("backup").map(({ state }) => state), risks(rig), rig.errors]).toEqual([
      ["done"],
      [],
      [],
    ]);
  },
);

it("gives an admin the job that is already running", async () => {
  const rig = await open();
  await rig.pass(1);
  expect(await rig.api.backUp(admin, { ...sql, testOnly: false })).toEqual({
    id: rig.stored("backup")[0]?.id,
  });
});

it("reports a failed test until one passes", async () => {
  const rig = await open();
  rig.pair.failing.add("test-restore");
  await rig.pass(120);
  await rig.restart();
  expect([problems(rig), risks(rig)]).toEqual([["restore-test-failed"], ["restore-unproven"]]);
  expect(rig.stored("backup")).toHaveLength(1);
  rig.pair.failing.clear();
  await rig.end(await rig.api.backUp(admin, { ...sql, testOnly: true }));
  expect([problems(rig), risks(rig), (await rig.api.backup(sql))?.lastFailure]).toEqual([[], [], null]);
});

it("reports a first backup that fails, and tries again", async () => {
  const rig = await open();
  rig.pair.failing.add("back-up");
  await rig.pass(15);
  expect([problems(rig), rig.backups.isExpected(archiving)]).toEqual([["backup-missing"], false]);
  rig.pair.failing.clear();
  await rig.pass(70);
  expect([problems(rig), risks(rig)]).toEqual([[], []]);
});

it("does not blame the backup for a machine that stays down", async () => {
  const rig = await open();
  await rig.pass(15);
  const started = await rig.api.backUp(admin, { ...sql, testOnly: true });
  rig.pair.kill("witness-1");
  expect((await rig.end(started)).message).toContain("witness-1 is not connected");
  expect([problems(rig), risks(rig)]).toEqual([[], []]);
});

it("leaves another database's repository alone", async () => {
  const rig = await open();
  rig.pair.repository = "foreign";
  await rig.pass(15);
  expect([rig.pair.asked, problems(rig)]).toEqual([[], ["backup-missing"]]);
});

async function proven(): Promise<DatabaseRig> {
  const rig = await open();
  await rig.pass(15);
  rig.pair.lastBackupAt = rig.clock.nowMs();
  await rig.backups.refresh("data/sql");
  return rig;
}

it.each([
  ["backup-failed", "witness-1", { endedAt: 8e14, failure: "Permission denied" }, /Permission denied/],
  ["backup-disk-full", "witness-1", { fullAtBytes: 1_000 }, /no more backups or WAL/],
  ["backup-versions", "db-2", { version: "2.45" }, /db-1 has 2.55.1.* db-2 has 2.45/],
])(
  "opens only %s within a minute, and keeps it while its machine is down",
  async (...[code, node, status, message]) => {
    const rig = await proven();
    const machine = rig.pair.at(node);
    const healthy = machine.backups;
    machine.backups = { ...healthy, ...status };
    rig.pair.repository = "unreadable";
    await rig.pass(20);
    rig.pair.kill(node);
    await rig.pass(40);
    expect(rig.backups.problems()).toMatchObject([{ code, message }]);
    Object.assign(machine, { isUp: true, backups: healthy });
    rig.pair.repository = "ok";
    await rig.backups.refresh("data/sql");
    await rig.pass(20);
    expect(problems(rig)).toEqual([]);
  },
);

it("shows dropped WAL at once, and until the backup that it starts has closed the gap", async () => {
  const rig = await proven();
  await rig.pass(1);
  expect((await rig.api.backup(sql))?.restorable).toEqual([{ from: 1_000, to: null }]);
  Object.assign(rig.pair, {
    isArchivingFailing: true,
    repository: "wal-gap",
    reportDetails: { isUnreachable: true },
  });
  await rig.pass(2);
  expect([problems(rig), rig.backups.isExpected(archiving), (await rig.api.backup(sql))?.restorable]).toEqual(
    [["backup-unusable"], true, null],
  );
  await rig.pass(60);
  expect(rig.stored("backup")).toHaveLength(1);
  rig.pair.reportDetails = {};
  for (let second = 0; second < 30 && rig.pair.repository === "wal-gap"; second++) {
    expect(problems(rig)).toEqual(["backup-unusable"]);
    await rig.pass(1);
  }
  await rig.pass(30);
  expect([problems(rig), rig.stored("backup").map(({ state }) => state)]).toEqual([[], ["done", "done"]]);
});

it("checks the repository at once after a nightly backup, and after a failover", async () => {
  const rig = await proven();
  await rig.pass(16);
  rig.pair.repository = "failed";
  rig.pair.at("witness-1").backups = { ...rig.pair.at("witness-1").backups, endedAt: 5 };
  await rig.pass(20);
  expect(problems(rig)).toEqual(["backup-unusable"]);
  rig.pair.repository = "wal-gap";
  rig.pair.kill("db-1");
  await rig.pass(20);
  expect([rig.pair.repository, rig.stored("backup").length]).toEqual(["ok", 2]);
});

it("backs up a database after its major upgrade", async () => {
  const rig = await proven();
  Object.assign(rig.pair, {
    isArchivingFailing: true,
    repository: "foreign",
    reportDetails: { isUpgraded: true },
  });
  await rig.pass(20);
  expect([rig.pair.repository, problems(rig), risks(rig)]).toEqual(["ok", [], []]);
});

it("backs up a database that has moved in, although the stanza belonged to another", async () => {
  const rig = await DatabaseRig.open({ data: "source" });
  rig.pair.source = "refused";
  await rig.end(await rig.api.cutOver(admin, { ...sql, isSourceLost: false }));
  await rig.pass(20);
  expect([rig.pair.repository, problems(rig), risks(rig)]).toEqual(["ok", [], []]);
});

it.each(["none", "foreign"] as const)(
  "proposes a stanza with newer backups if its own is %s",
  async (result) => {
    const rig = await open();
    Object.assign(rig.pair, { repository: result, stanzas: [{ name: "moved", lastBackupAt: 5 }] });
    await rig.pass(15);
    const advice = "bulkhead database backup --stanza moved data/sql";
    expect([rig.stored("backup"), rig.backups.problems()]).toMatchObject([
      [],
      [{ fix: expect.stringContaining(advice) as string }],
    ]);
    expect(JSON.stringify(await rig.api.planRestore({ ...sql, at: null, backup: null }))).toContain(advice);
  },
);

it("tests only on request with testEveryDays 0", async () => {
  const rig = await open({ testEveryDays: 0 });
  await rig.pass(15);
  expect([rig.pair.finished, risks(rig)]).toEqual([["back-up witness-1"], ["restore-unproven"]]);
});

it("does nothing for a database without Bulkhead's backups", async () => {
  const rig = await DatabaseRig.open({ backup: null });
  await rig.pass(5);
  expect([rig.pair.asked, risks(rig), await rig.api.backup(sql)]).toEqual([[], [], null]);
  expect(await rig.api.backUp(admin, { ...sql, testOnly: false })).toHaveProperty("refusals");
});
