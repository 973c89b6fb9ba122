/** The scenarios of a replicated pair that run both on this machine's system and on bare Debian. */
import { expect } from "vitest";
import { owner } from "../fleet.ts";
import { bulkhead, lab } from "../system.ts";
import { asAdmin, commits, configure, reload, rows, scratch } from "./admin.ts";
import { putPacemakerOnDataDisk } from "./one-disk.ts";
import {
  heal,
  home,
  isReadOnly,
  lose,
  mscs,
  needs,
  nextWrite,
  nodes,
  patience,
  problems,
  protectedPair,
  sh,
  sql,
  whileWriting,
} from "./pair.ts";

/** Leaves the replica running alone, without a row that the lost primary has acknowledged. */
export async function strandReplica(
  visitor: string,
  remove = lose,
): Promise<{ primary: string; replica: string }> {
  const { primary, replica } = await protectedPair();
  await remove(replica);
  expect(await sql(primary, `INSERT INTO visits VALUES ('${visitor}', 1)`)).toBe("");
  await lose(primary);
  await heal(replica);
  await expect
    .poll(() => needs(replica), patience)
    .toContain(`${primary} may have commits that ${replica} lacks`);
  return { primary, replica };
}

export async function returnInWrongOrder(removeReplica: typeof lose): Promise<void> {
  const { primary, replica } = await strandReplica("waited", removeReplica);
  await expect.poll(problems, patience).toContain(`bulkhead mscs promote data:sql/db --to ${replica}`);
  await expect.poll(() => isReadOnly(replica), patience).toBe("t");
  await heal(primary);
  expect((await protectedPair()).primary).toBe(primary);
  expect(await rows(primary, "waited")).toBe("1");
}

/** Both nodes lose power, and the primary stays off until clients are served. */
export async function returnOnlyReplica(): Promise<void> {
  const { primary, replica } = await protectedPair();
  await whileWriting(async () => {
    await Promise.all(nodes.map((node) => lab({ verb: "kill", node })));
    await heal(replica);
  });
  await heal(primary);
  expect((await protectedPair()).primary).toBe(replica);
}

/** The replica becomes a primary whose Pacemaker is on the same disk as its WAL. That disk stalls until clients are served. */
export async function stallOnlyDisk(mountPoint: string): Promise<void> {
  const { primary: healthy, replica: sick } = await protectedPair();
  await putPacemakerOnDataDisk(sick, mountPoint);
  await protectedPair();
  await mscs("move", "data:sql", "--to", sick);
  await protectedPair();
  expect(await sh(sick, "pgrep -f 'postgresql guar[d]' || :"), "the guard of a protected primary").not.toBe(
    "",
  );
  expect(await sh(sick, `findmnt -no TARGET -T ${home}/main/pg_wal/`), "the WAL's disk").toBe(mountPoint);
  await whileWriting(async () => {
    await sh(sick, `fsfreeze --freeze ${mountPoint}`);
    try {
      await expect.poll(owner, patience).toBe(healthy);
      await nextWrite();
    } finally {
      await sh(sick, `fsfreeze --unfreeze ${mountPoint}`);
    }
  });
  expect((await protectedPair()).primary).toBe(healthy);
  expect(await sh(sick, "journalctl -b -t 'replicated-postgresql(sql.db)'")).toContain("left the pair");
}

/** Needs `saveSettings` before, and `restoreSettings` afterward. */
export async function restoreToPointInTime(primary: string): Promise<void> {
  const [wanted, unwanted] = [`wanted ${Date.now()}`, `unwanted ${Date.now()}`];
  for (const node of nodes) await asAdmin(node, "echo 'local replication postgres trust' >>$etc/pg_hba.conf");
  await reload(primary);
  await asAdmin(primary, `pg_basebackup -D ${scratch}/backup --checkpoint=fast --no-sync`);
  expect(await commits(wanted)).toBe(true);
  const target = await sql(primary, "SELECT now()");
  expect(await commits(unwanted)).toBe(true);
  await sql(primary, "SELECT pg_switch_wal()");
  await mscs("offline", "data:sql", "--yes");
  // The backup keeps its bulkhead.state, and the target stays in a file that Bulkhead never edits.
  await asAdmin(
    primary,
    `mv $data/pg_wal ${scratch}; rm -r $data; mv ${scratch}/backup $data; touch $data/recovery.signal`,
  );
  await configure(
    nodes,
    `restore_command = 'cp ${scratch}/pg_wal/%f %p'\nrecovery_target_time = '${target}'`,
  );
  await mscs("online", "data:sql", "--no-wait");
  const promote = async () =>
    (await bulkhead("mscs", "promote", "data:sql/db", "--to", primary, "--yes")).code;
  // The command is refused until `online` has given up.
  await expect.poll(promote, patience).toBe(0);
  expect([await rows(primary, wanted), await rows(primary, unwanted)]).toEqual(["1", "0"]);
}
