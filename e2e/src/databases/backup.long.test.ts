/** Backups from `init` to a restore on new machines. The restore test must catch each sabotage. */
import { expect, it } from "vitest";
import { parseDocument } from "yaml";
import { snapshot, waitForHealthyPair } from "../fleet.ts";
import { sh, witness } from "../machines/first-site.ts";
import { enrollAsPrinted, installController } from "../machines/installed.ts";
import { addDeadMansSwitch, savePassphrase } from "../machines/remaining-steps.ts";
import { waitUntilOnline } from "../machines/steps.ts";
import { commits, rows, trustShop } from "../replicated/admin.ts";
import { heal, nodes, patience, protectedPair, sql } from "../replicated/pair.ts";
import { installed, lab, query } from "../system.ts";
import { untilIdle } from "./jobs.ts";
import { expectRestored, makeMistake } from "./restores.ts";
import { s3, startS3 } from "./s3.ts";
import {
  address,
  applyEdit,
  controller,
  init,
  openShop,
  printed,
  secondPair,
  typed,
  useMachines,
} from "./site.ts";

const built = useMachines({ hasSecondPair: true, enrollsSecondPair: false });

const repository = "/var/lib/bulkhead-backups";
const config = "/etc/bulkhead-postgresql/pgbackrest.conf";
const pgBackRest = `runuser -u postgres -- pgbackrest --config=${config} --stanza=data-sql`;
let key = "";

const codes = async () => (await snapshot()).problems.map(({ code }) => code);
const testRestore = (exitCode = 0) => typed("bulkhead database test-restore sql", { exitCode });
const lastTest = async () =>
  (
    await query<{ backup: { lastTest: { passedAt: number } | null } }>("databases.get", {
      cluster: "data",
      group: "sql",
    })
  ).backup.lastTest?.passedAt ?? 0;

async function labels(): Promise<string[]> {
  const [{ backup }] = JSON.parse(await sh(witness, `${pgBackRest} --output=json info`)) as [
    { backup: { label: string }[] },
  ];
  return backup.map(({ label }) => label);
}

/** The test must fail after `script`, and pass again after `repair`. */
async function expectCaught(script: string, repair: string, cause: RegExp): Promise<void> {
  await sh(witness, `cd ${repository}; ${script}`);
  expect(await testRestore(1)).toMatch(cause);
  await expect.poll(codes, patience).toContain("restore-test-failed");
  await sh(witness, `cd ${repository}; ${repair}`);
  await testRestore();
  await expect.poll(codes, patience).not.toContain("restore-test-failed");
}

it("leads from init to a green doctor with its remaining steps", async () => {
  const receiver = `require("http").createServer((_, answer) => answer.end()).listen(9000)`;
  await sh("client", `systemd-run -q --unit receiver /run/lab/node -e '${receiver}'`);
  key = printed(await init("--database app --backup"), /(?<=shown only once:\s+)\S+/);
  await typed("bulkhead alerts add webhook duty --to http://10.77.0.200:9000/");
  await typed("bulkhead alerts test duty");
  await addDeadMansSwitch(typed, "http://10.77.0.200:9000/");
  await savePassphrase(typed);
  await typed("bulkhead doctor");
  expect(await lastTest()).toBeGreaterThan(0);
  await expect.poll(() => typed("bulkhead show sql"), patience).toMatch(/^Restorable: .* to now/m);
  expect(await query("incidents.list", {})).toEqual([]);
  await openShop();
});

it("catches a corrupt file", async () => {
  const largest = `file=$(ls -S backup/data-sql/latest/bundle/* | head -n 1)`;
  await expectCaught(
    `${largest}; cp -p $file /root/intact; printf sabotage | dd of=$file bs=1 seek=20000 conv=notrunc`,
    `${largest}; cp -p /root/intact $file`,
    /cannot be restored/,
  );
});

it("catches a missing WAL segment", async () => {
  const { primary } = await protectedPair();
  expect(await commits("in the missing segment")).toBe(true);
  const segment = await sql(primary, "SELECT pg_walfile_name(pg_switch_wal())");
  const find = `find ${repository}/archive -name '${segment}-*'`;
  await expect.poll(() => sh(witness, find), patience).not.toBe("");
  const file = (await sh(witness, find)).trim();
  await expectCaught(`mv ${file} /root/segment`, `mv /root/segment ${file}`, /WAL/);
});

it("catches a wrong key", () =>
  expectCaught(
    `sed -i 's/cipher-pass=/&x/' ${config}`,
    `sed -i 's/cipher-pass=x/cipher-pass=/' ${config}`,
    /key|archive/,
  ));

it("catches another database", () => {
  const other = `--pg1-path=/var/lib/postgresql/17/other --pg1-port=5439 --log-level-console=warn`;
  const archiver = `pgbackrest --config=${config} --stanza=data-sql ${other.split(" ")[0]} archive-push %p`;
  return expectCaught(
    `mkdir /root/own; mv archive backup /root/own
    pg_createcluster 17 other -p 5439 --start -o archive_mode=on -o "archive_command=${archiver}"
    ${pgBackRest} ${other} stanza-create; ${pgBackRest} ${other} backup; pg_dropcluster --stop 17 other`,
    "rm -r archive backup; mv /root/own/* .",
    /another database/,
  );
});

it("refuses a test without room", () =>
  expectCaught(
    "mkdir -p restore-test-data-sql; mount -t tmpfs -o size=100m small restore-test-data-sql",
    "umount restore-test-data-sql",
    /only \d+ MB are free/,
  ));

it("restores to a point in time in one job, and catches a backup from before that restore", async () => {
  const mistake = await makeMistake();
  await typed("bulkhead database backup sql");
  const before = await labels();
  expect(
    await typed(`bulkhead database restore sql --to ${new Date(mistake.at).toISOString()} --yes`),
  ).toContain("All later commits are lost");
  await expectRestored(mistake);
  await expect.poll(lastTest, patience).toBeGreaterThan(0);
  await untilIdle();
  const [latest] = (await labels()).filter((label) => !before.includes(label));
  await sh(witness, `${pgBackRest} --set=${latest} expire`);
  expect(await testRestore(1)).toMatch(/timeline|before a restore/);
  await typed("bulkhead database backup sql");
});

it("backs up after a failover, while the controller is down", async () => {
  const [{ primary, replica }, before] = [await protectedPair(), await labels()];
  await sh(controller, "systemctl stop bulkhead");
  await lab({ verb: "kill", node: primary });
  await expect.poll(() => sql(replica, "SELECT pg_is_in_recovery()"), patience).toBe("f");
  expect(await sh(witness, "systemctl list-timers --no-legend 'bulkhead-backup-*'")).toMatch(
    /diff[^]*full|full[^]*diff/,
  );
  await sh(witness, "systemctl start bulkhead-backup-data-sql-diff.service");
  await expect.poll(labels, patience).toHaveLength(before.length + 1);
  await sh(controller, "systemctl start bulkhead");
  await heal(primary);
  await protectedPair();
  await testRestore();
});

it("announces an unreachable repository, and catches up afterward", async () => {
  await sh(witness, "systemctl stop bulkhead-pgbackrest");
  expect(await commits("while unreachable")).toBe(true);
  await sql((await protectedPair()).primary, "SELECT pg_switch_wal()");
  await expect.poll(codes, patience).toContain("archiving-failing");
  await typed("bulkhead problems || true");
  await sh(witness, "systemctl start bulkhead-pgbackrest");
  await expect.poll(codes, patience).not.toContain("archiving-failing");
  await testRestore();
});

const aMinute = { timeout: 60_000, interval: 500 };
const backupProblems = async () =>
  (await snapshot()).problems.filter(({ code }) => /backup|archiv/.test(code));

it("reports a nightly backup that fails within a minute, in pgBackRest's words", async () => {
  const unit = "bulkhead-backup-data-sql-diff.service";
  await sh(witness, `chown root: ${repository}/backup/data-sql/backup.info*; systemctl start ${unit}`);
  await expect
    .poll(backupProblems, aMinute)
    .toMatchObject([{ code: "backup-failed", message: /Permission denied/ }]);
  await sh(witness, `chown -R postgres: ${repository}; systemctl restart ${unit}`);
  await expect.poll(backupProblems, patience).toEqual([]);
});

it("reports another version of pgBackRest, and restarts the server with each", async () => {
  const server = () => sh(witness, "systemctl show -P MainPID bulkhead-pgbackrest");
  const [before, wrapper] = [await server(), "/usr/local/bin/pgbackrest"];
  const script = `#!/bin/sh\n[ "$1" != version ] || exec echo pgBackRest 2.99.0\nexec /usr/bin/pgbackrest "$@"`;
  await sh(witness, `echo '${script}' > /root/wrapper; install /root/wrapper ${wrapper}`);
  await expect
    .poll(backupProblems, aMinute)
    .toMatchObject([{ code: "backup-versions", message: /witness-1 has 2.99.0/ }]);
  expect(await server()).not.toBe(before);
  await sh(witness, `rm ${wrapper}`);
  await expect.poll(backupProblems, aMinute).toEqual([]);
});

it("closes a full repository to new WAL, and opens it again", async () => {
  const free = `$(($(stat -f -c '%a * %S - %b * %S / 20' ${repository})))`;
  await sh(
    witness,
    `mv ${repository} /root/full; mkdir ${repository}; mount -t tmpfs -o size=2g full ${repository}; cp -a /root/full/. ${repository}; fallocate -l ${free} ${repository}/filler`,
  );
  await expect.poll(backupProblems, aMinute).toMatchObject([{ code: "backup-disk-full" }]);
  const stored = () => sh(witness, `find ${repository}/archive -type f | wc -l`);
  const [{ primary }, before] = [await protectedPair(), await stored()];
  const failures = () => sql(primary, "SELECT failed_count FROM pg_stat_archiver");
  const failed = await failures();
  expect(await commits("while full")).toBe(true);
  await sql(primary, "SELECT pg_switch_wal()");
  await expect.poll(failures, patience).not.toBe(failed);
  expect(await stored()).toBe(before);
  await sh(witness, `rm ${repository}/filler`);
  await expect.poll(backupProblems, patience).toEqual([]);
  await testRestore();
});

it("restores on new machines with only the repository and its key", async () => {
  for (const node of [controller, ...nodes]) await lab({ verb: "kill", node });
  await Promise.all([
    installController("client", built.packageFile),
    sh(witness, "bulkhead-agent uninstall --force"),
  ]);
  installed.node = "client";
  await Promise.all([
    ...secondPair.map((node) => enrollAsPrinted("client", node, "postgresql")),
    enrollAsPrinted("client", witness, "witness"),
  ]);
  await waitUntilOnline([...secondPair, witness]);
  await typed("bulkhead init --no-backup", { answers: ["", "", "", address, "", "yes"] });
  await waitForHealthyPair();
  await typed("bulkhead secrets set backup-key --cluster data", { answers: [key] });
  await typed("bulkhead database backup sql --key-secret backup-key --yes || true");
  await typed("bulkhead database restore sql --to latest --yes");
  await trustShop(secondPair);
  for (const node of secondPair) expect(await rows(node, "while unreachable")).toBe("1");
  await expect.poll(lastTest, patience).toBeGreaterThan(0);
});

it("backs up to S3, and restores from there", async () => {
  await Promise.all([startS3([...secondPair, witness]), untilIdle()]);
  await typed("bulkhead secrets set s3-key --cluster data", { answers: [s3.secretKey] });
  await applyEdit((yaml) => {
    const document = parseDocument(yaml);
    document.setIn(["mscs", "data", "groups", "sql", "backup", "s3"], {
      ...s3,
      secretKey: "${secret:s3-key}",
    });
    return String(document);
  });
  await sh(witness, `mkdir /root/repository; mv ${repository}/* /root/repository`);
  await typed("bulkhead database backup sql");
  const { at, kept, lost } = await makeMistake();
  await typed(`bulkhead database restore sql --to ${new Date(at).toISOString()} --yes`);
  for (const node of secondPair) expect([await rows(node, kept), await rows(node, lost)]).toEqual(["1", "0"]);
});
