/** The recommended site goes from Debian 12 to 13 by the guide, and then from PostgreSQL 15 to 17, while a client commits. */
import { expect as inBrowser } from "@playwright/test";
import { expect, it } from "vitest";
import { asRoot } from "../application/machines.ts";
import { seconds, slowly } from "../application/shown.ts";
import { snapshot } from "../fleet.ts";
import { nextLists } from "../machines/bare-system.ts";
import { front, witness } from "../machines/first-site.ts";
import { reboot } from "../machines/steps.ts";
import { inSiteConsole } from "../manual/site-console.ts";
import { Guide } from "../postgresql/guides.ts";
import { longestPause, nodes, protectedPair, sh, sql, whileWriting } from "../replicated/pair.ts";
import { inCopy } from "./copies.ts";
import { untilIdle } from "./jobs.ts";
import { nextSecond } from "./restores.ts";
import { controller, init, openShop, printed, typed, useMachines } from "./site.ts";
import { expectVersion, fill } from "./upgrades.ts";

useMachines({ isOld: true });

const guide = new Guide("docs/guides/patching.md", {
  "apt-get update": `cp -a ${nextLists}/. /var/lib/apt/lists`,
  "apt-get full-upgrade":
    "apt-get full-upgrade --yes --no-install-recommends -o Dpkg::Options::=--force-confold >/root/upgrade.log 2>&1 || { tail -30 /root/upgrade.log; false; }",
});
const inWords = (node: string, statements: string) => sql(node, `\\connect words\n${statements}`);
const indexFile = (node: string) => inWords(node, "SELECT pg_relation_filenode('words_pkey')");
let beforeUpgrade = "";

async function upgradeSystem(node: string): Promise<void> {
  await typed(`bulkhead maintain ${node} --yes`);
  await asRoot(node, guide.block("full-upgrade"));
  await reboot(node);
  await typed(`bulkhead maintain ${node} --done`);
  expect(await sh(node, "cat /etc/debian_version")).toMatch(/^13\./);
}

async function expectNoProblem(): Promise<void> {
  await untilIdle();
  await expect
    .poll(async () => (await snapshot()).problems.map(({ message }) => message), slowly)
    .toEqual([]);
}

it("init sets the site up on Debian 12, with a database that sorts with glibc", async () => {
  for (const node of nodes) await asRoot(node, "echo 'en_US.UTF-8 UTF-8' >>/etc/locale.gen; locale-gen");
  await init("--backup");
  await openShop();
  const { primary } = await protectedPair();
  await sql(primary, "CREATE DATABASE words TEMPLATE template0 LOCALE 'en_US.UTF-8'");
  await inWords(
    primary,
    "CREATE TABLE words (word text PRIMARY KEY); INSERT INTO words SELECT md5(n::text) FROM generate_series(1, 100000) n",
  );
  await expectVersion(15);
  await untilIdle();
  for (const node of [...nodes, witness]) await asRoot(node, guide.block("apt-mark"));
});

it.each(front)("upgrades %s", upgradeSystem);

it("upgrades the replica", async () => {
  const { replica } = await protectedPair();
  await whileWriting(() => upgradeSystem(replica));
});

it("rebuilds the indexes in the move, and upgrades the former primary", async () => {
  const isPrimary = async (node: string) => (await sql(node, "SELECT pg_is_in_recovery()")) === "f";
  const [primary = "", replica = ""] = (await isPrimary("db-1")) ? nodes : nodes.toReversed();
  const before = await indexFile(primary);
  const pauseMs = await longestPause(() => upgradeSystem(primary));
  console.log(`The move with the rebuild took ${seconds(pauseMs)} without commits.`);
  expect(await indexFile(replica)).toMatch(new RegExp(`^(?!${before}$)\\d+$`));
  expect(await inWords(replica, "CREATE EXTENSION amcheck; SELECT bt_index_check('words_pkey', true)")).toBe(
    "",
  );
});

it("upgrades the witness, after which the backups lead to the present", async () => {
  await whileWriting(() => upgradeSystem(witness));
  await expectNoProblem();
  expect(await typed("bulkhead database test-restore sql")).toContain("was restored and checked");
  await expectVersion(15);
});

it("halts in the rehearsal if PostgreSQL refuses the data, and never stops the server", async () => {
  const { primary } = await protectedPair();
  const startedAt = await sql(
    primary,
    "CREATE TABLE handlers (name regproc); SELECT pg_postmaster_start_time()",
  );
  await whileWriting(() =>
    inSiteConsole(controller, async (page) => {
      const dialog = page.getByRole("dialog");
      await page.goto("/services?id=data%2Fsql");
      await page.getByRole("button", { name: "Upgrade", exact: true }).click();
      await dialog.getByLabel("Major version").fill("17");
      await dialog.getByRole("button", { name: "Show what will happen" }).click();
      await dialog.getByLabel(/to confirm/).fill("data/sql");
      await dialog.getByRole("button", { name: "Upgrade", exact: true }).click();
      await inBrowser(dialog).toContainText(/public\.handlers\.name.*still has PostgreSQL 15/s, {
        timeout: 300_000,
      });
    }),
  );
  expect(await sql(primary, "DROP TABLE handlers; SELECT pg_postmaster_start_time()")).toBe(startedAt);
  beforeUpgrade = new Date(await nextSecond()).toISOString();
  await inWords(primary, "DELETE FROM words");
});

it("upgrades 2 GB with one command", async () => {
  await fill((await protectedPair()).primary, 2000);
  const pauseMs = await longestPause(async () => {
    expect(await typed("bulkhead database upgrade sql --to 17 --yes")).toContain("runs PostgreSQL 17");
  });
  console.log(`The upgrade of 2 GB took ${seconds(pauseMs)} without commits.`);
  await expectVersion(17);
  const { primary } = await protectedPair();
  expect(
    await sql(primary, "SELECT count(*) FROM bulk; SELECT count(*) FROM pg_stats WHERE tablename = 'bulk'"),
  ).toBe("2000000\n2");
  await expectNoProblem();
});

it("recovers a database from a backup of the old version", async () => {
  expect(await typed(`bulkhead database restore sql --to ${beforeUpgrade} --yes`, { exitCode: 1 })).toContain(
    "had PostgreSQL 15",
  );
  const uri = printed(await typed(`bulkhead database copy sql --to ${beforeUpgrade}`), /postgresql:\S+/);
  expect(await inCopy(uri, "SHOW server_version")).toMatch(/^15\./);
  await typed("bulkhead database recover sql words");
  const { primary } = await protectedPair();
  expect(await sql(primary, "\\connect words_recovered\nSELECT count(*) FROM words")).toBe("100000");
});
