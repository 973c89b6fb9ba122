/** Replicated PostgreSQL, and more ways in which a running primary cannot commit. */
import { setTimeout as pause } from "node:timers/promises";
import { beforeEach, expect, it, onTestFinished } from "vitest";
import { owner, steadyTraffic } from "../fleet.ts";
import { home, mscs, nodes, protectedPair, sh, sql, whileWriting } from "../replicated/pair.ts";
import { database, inject, testCells } from "./cells.ts";
import { testHarmlessLoad } from "./harmless.ts";
import { follow, shown } from "./judge.ts";

const subject = { ...database, kind: "replicatedPostgresql", disk: "/var/lib/postgresql" } as const;

beforeEach(async () => void (await protectedPair()));
testCells(subject, () => testHarmlessLoad(subject));

it("a primary that cannot use its data directory hands over, with every commit", () =>
  whileWriting(() =>
    inject(
      { ...subject, kill: `chmod 000 ${home}/main`, restart: `chmod 700 ${home}/main` },
      "dead",
      "recovered",
    ),
  ));

it("a primary whose postmaster alone hangs is recovered", () => {
  const kill = `kill -STOP $(head -n 1 ${home}/main/postmaster.pid)`;
  return whileWriting(() => inject({ ...subject, kill }, "dead", "recovered"));
});

it("if both disks stall, the service is down, and continues where it was", async () => {
  const { primary } = await protectedPair();
  const onBoth = (verb: string) =>
    Promise.all(nodes.map((node) => sh(node, `fsfreeze --${verb} ${subject.disk}`)));
  await whileWriting(async () => {
    const end = performance.now() + 25_000;
    await onBoth("freeze");
    try {
      await follow(subject, () => performance.now() > end);
    } finally {
      await onBoth("unfreeze");
    }
  });
  expect((await protectedPair()).primary).toBe(primary);
});

it("an idle database writes no WAL for its checks, and hands over when its disk stalls", async () => {
  const { primary, replica } = await protectedPair();
  await steadyTraffic("stop");
  onTestFinished(async () => {
    await sh(primary, `fsfreeze --unfreeze ${subject.disk}`);
    await steadyTraffic("start");
    await mscs("clear", "data");
  });
  const position = () => sql(primary, "SELECT pg_current_wal_insert_lsn()");
  await expect
    .poll(async () => (await position()) === (await pause(8_000).then(position)), { timeout: 90_000 })
    .toBe(true);
  await sh(primary, `fsfreeze --freeze ${subject.disk}`);
  await expect.poll(owner, { timeout: 90_000 }).toBe(replica);
  await expect
    .poll(() => shown(subject), { timeout: 60_000 })
    .toMatchObject({ state: "degraded", affectsClients: false });
});

// This one is last, because the disk stays broken.
it("a primary whose file system is aborted after a disk error hands over", async () => {
  const { primary, replica } = await protectedPair();
  await sh(primary, `mount -o remount,abort ${subject.disk}`);
  await follow(subject, (wasServed) => wasServed);
  await expect.poll(owner, { timeout: 30_000 }).toBe(replica);
});
