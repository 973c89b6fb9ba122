/** Follows the guides to data checksums, to pgBackRest and to major upgrades, with Debian's pgBackRest and cluster tools. */
import { expect, it } from "vitest";
import {
  keptData,
  nextWrite,
  nodes,
  patience,
  protectedPair,
  sh,
  sql,
  whileWriting,
} from "../replicated/pair.ts";
import { bulkhead, inNode, lab } from "../system.ts";
import { command, createClusters, cutPrimaryPower, deployDatabase, execute, move } from "./cluster.ts";
import {
  backupGuide,
  copyDirectory,
  Guide,
  machines,
  repository,
  runCommands,
  setUpBackups,
} from "./guides.ts";
import { debian } from "./layouts.ts";
import { installPrograms, isMissing, onBoth, packagedVersion } from "./programs.ts";

const packaged = debian(packagedVersion);
const notes = (node: string) => sql(node, "SELECT string_agg(note, ', ' ORDER BY note) FROM notes");

it("enables checksums with one move and no lost row, through a restart of the agent and a power loss", async () => {
  const program = `${packaged.prefix}/bin/pg_checksums`;
  const doctor = async () => (await bulkhead("doctor", "data")).stdout.replaceAll(/\s+/g, " ");
  const timeline = (node: string) => sql(node, "SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)::int");
  const directories = () => onBoth(`stat -c %i ${packaged.dataDir}`);
  await createClusters({
    ...packaged,
    create: `${packaged.create}${packagedVersion < 18 ? "" : " --no-data-checksums"}`,
  });
  await execute("db-1", "CREATE TABLE notes AS SELECT 'row ' || n AS note FROM generate_series(1, 100000) n");
  await deployDatabase();
  expect(await doctor()).toMatch(/no data checksums on db-1 and db-2.*bulkhead database checksums data\/sql/);
  const before = { directories: await directories(), timeline: Number(await timeline("db-1")) };

  // Until db-2 reboots, its pg_checksums gets no further than the first megabyte of a table.
  const halfway = `#!/bin/sh
[ ! -e /run/halfway ] || { prlimit --fsize=1048576 --core=0 ${program}.real "$@"; exec sleep 601; }
exec ${program}.real "$@"`;
  await sh(
    "db-2",
    `mv ${program} ${program}.real; cat >${program} <<'END'\n${halfway}\nEND
    chmod 755 ${program}; sync; touch /run/halfway`,
  );
  await whileWriting(async () => {
    const job = bulkhead("database", "checksums", "sql");
    const sleeper = () => sh("db-2", "pgrep -u postgres -xf 'sleep 601' || true");
    await expect.poll(sleeper, patience).not.toBe("");
    const pid = await sleeper();
    await sh("db-2", "systemctl restart bulkhead-agent");
    await nextWrite();
    expect(await sleeper()).toBe(pid);
    await lab({ verb: "kill", node: "db-2" });
    const { code, stdout, stderr } = await job;
    expect(code, `${stdout}${stderr}`).toBe(0);
    expect(stdout).toContain("data/sql has data checksums on both nodes, and runs on db-2.");
  });
  expect(await protectedPair()).toEqual({ primary: "db-2", replica: "db-1" });
  expect(Number(await timeline("db-2"))).toBe(before.timeline + 1);
  expect(await directories()).toEqual(before.directories);
  for (const node of nodes)
    expect(await sql(node, "SHOW data_checksums; SELECT count(*) FROM notes")).toBe("on\n100000");
  expect(await doctor()).not.toContain("checksums");
  await command("mscs", "offline", "data/sql", "--yes");
  for (const output of await onBoth(`${program} --check ${packaged.dataDir}`))
    expect(output).toMatch(/Bad checksums: +0/);
  await command("mscs", "online", "data/sql");
});

it("restores to a point in time, and then loses no row in a power loss", async ({ skip }) => {
  skip(isMissing("pgbackrest"), "pgBackRest is missing");
  const guide = backupGuide(packagedVersion);
  await createClusters(packaged);
  await execute("db-1", "CREATE TABLE notes AS SELECT 'backed up' AS note");
  await deployDatabase();
  await setUpBackups(guide);

  // After a move, the restore needs the WAL that both nodes have archived.
  await execute("db-1", "INSERT INTO notes VALUES ('from db-1')");
  await move(packaged);
  await execute("db-2", "INSERT INTO notes VALUES ('from db-2')");
  const target = await sql("db-2", "SELECT now()");
  await execute("db-2", "UPDATE notes SET note = 'mistake'");

  await sh("db-2", guide.block(" check"));
  await runCommands(guide.block("mscs offline"));
  await sh("db-2", guide.block(" restore").replace(/'.*'/, `'${target}'`));
  await expect(runCommands(guide.block("mscs online"))).rejects.toThrow(
    /db has no primary.*mscs promote data:sql\/db --to db-2/s,
  );
  await runCommands(guide.block("mscs promote").replace("db-1", "db-2"));
  expect((await protectedPair()).primary).toBe("db-2");
  expect(await notes("db-2")).toBe("backed up, from db-1, from db-2");
  expect(await sh("db-1", `grep -rl mistake ${await keptData("db-1")}/pg_wal`)).not.toBe("");

  // Nothing was written until now, so a replica that obeyed the inherited target would pause at this commit.
  await execute("db-2", "INSERT INTO notes VALUES ('restored')");
  await cutPrimaryPower(packaged);
  expect(await notes("db-1")).toBe("backed up, from db-1, from db-2, restored");
  await sh(repository, guide.block("--type=full"));
  expect([...guide.unused]).toEqual([]);
});

it("returns from a failed major upgrade, completes one, and then loses no row in a power loss", async ({
  skip,
}) => {
  skip(isMissing("pgbackrest") || isMissing("micromamba"), "pgBackRest or micromamba is missing");
  // Debian's pgBackRest may not know a version after the packaged one.
  const old = debian(packagedVersion - 1);
  const guide = new Guide("docs/guides/postgresql-upgrade.md", { 15: old.version, 17: packagedVersion });
  // The slice database-upgrade runs the job.
  guide.block("database upgrade");
  await createClusters(old);
  await deployDatabase();
  await setUpBackups(backupGuide(old.version));
  // The upgraded node must become the primary even though the group prefers the other.
  await move(old);
  await installPrograms(packagedVersion);

  // pg_upgrade refuses a column of this type.
  await execute("db-2", "CREATE TABLE obstacle (name regproc)");
  await runCommands(guide.block("mscs offline"));
  const failed = await inNode("db-2", ["sh", "-ec", guide.block("pg_upgradecluster")]);
  expect(failed.stdout, failed.stderr).toContain("reg* data types");
  expect(failed.code).toBe(1);
  await sh("db-2", guide.block("systemctl stop"));
  await runCommands(guide.block("mscs online"));
  expect((await protectedPair()).primary).toBe("db-2");
  await execute("db-2", "DROP TABLE obstacle; CREATE TABLE notes AS SELECT 'old version' AS note");

  await runCommands(guide.block("mscs offline"));
  await sh("db-2", guide.block("pg_upgradecluster"));
  await sh("db-1", guide.block("pg_createcluster"));
  await copyDirectory("db-2", "db-1", packaged.configDir);
  await onBoth(guide.block("bulkhead.state"));
  await runCommands(guide.block("mscs online"));
  for (const name of machines) await sh(name, guide.block("pgbackrest.conf"));
  expect((await protectedPair()).primary).toBe("db-2");
  await sh(repository, guide.block("stanza-upgrade"));
  await sh("db-2", guide.block("vacuumdb"));
  await onBoth(guide.block("rm -r"));

  await cutPrimaryPower(packaged);
  for (const node of nodes) {
    expect(Number.parseInt(await sql(node, "SHOW server_version"), 10)).toBe(packagedVersion);
    expect(await notes(node)).toBe("old version");
  }
  expect([...guide.unused]).toEqual([]);
});
