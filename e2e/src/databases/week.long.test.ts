/** A week's work on a database, with commands and in a browser, while an application logs in and writes for each request. */
import { expect as baseExpect, type Locator, type Page } from "@playwright/test";
import { expect, it } from "vitest";
import { startVisitors, withoutFailedRequests } from "../application/gitea.ts";
import { asRoot } from "../application/machines.ts";
import { seconds, slowly } from "../application/shown.ts";
import { owner, waitForHealthyPair } from "../fleet.ts";
import { sh, witness } from "../machines/first-site.ts";
import { inSiteConsole } from "../manual/site-console.ts";
import { heal } from "../replicated/pair.ts";
import { trustDatabases } from "../replicated/tls.ts";
import { lab, until } from "../system.ts";
import { expectIsolated, inCopy } from "./copies.ts";
import { declare } from "./declare.ts";
import { untilIdle } from "./jobs.ts";
import { nextSecond } from "./restores.ts";
import { address, applyEdit, controller, init, printed, typed, useMachines } from "./site.ts";
import {
  allIsUp,
  blockOrders,
  canLogIn,
  database,
  deployApplication,
  installApplication,
  onPrimary,
  openSession,
  timeOf,
} from "./week-site.ts";

useMachines();

const inBrowser = baseExpect.configure({ timeout: 180_000 });
const button = (within: Page | Locator, name: string): Locator =>
  within.getByRole("button", { name, exact: true });
const connectionString = /postgresql:\/\/\S+/;
let uri = "";

async function expectOnly(next: string): Promise<void> {
  expect([await canLogIn(uri), await canLogIn(next)]).toEqual([false, true]);
  const logs =
    "bulkhead audit list --json --limit 500; bulkhead logs sql --lines 1000; journalctl -u bulkhead";
  expect(await sh(controller, logs)).not.toContain(new URL(next).password);
  uri = next;
}

it("init proposes settings for the machines, and the doctor has nothing to add", async () => {
  await installApplication();
  const output = await init("--shared-sessions --database app --backup");
  expect(output).toContain("log_lock_waits: on");
  uri = printed(output, connectionString);
  expect(await onPrimary("SHOW shared_preload_libraries; SHOW log_lock_waits")).toBe(
    "pg_stat_statements\non",
  );
  expect(await onPrimary("SHOW shared_buffers")).not.toBe("128MB");
  expect(await typed("bulkhead doctor data || :")).not.toContain("PostgreSQL's default");
  await trustDatabases("db-1");
  await onPrimary("SET ROLE app; CREATE TABLE visits (id serial); CREATE TABLE orders AS SELECT 1 AS id");
  await deployApplication();
  await allIsUp();
  await startVisitors();
});

it("names the blocker within 30 s, and two commands release the lock", () =>
  withoutFailedRequests(async () => {
    const pid = await blockOrders(uri, "first");
    await expect.poll(async () => (await database())?.cause, slowly).toBe("lock-waits");
    const waitedMs = Number(
      await onPrimary("SELECT extract(epoch FROM now() - min(waitstart)) * 1000 FROM pg_locks"),
    );
    console.log(`The blocker was named after ${seconds(waitedMs)}.`);
    expect(waitedMs).toBeLessThan(30_000);
    const problems = (await typed("bulkhead problems || :")).replaceAll(/\s+/g, " ");
    expect(problems).toContain(`blocked by PostgreSQL process ${pid}`);
    expect(problems).not.toContain("confidential");
    const activity = await typed("bulkhead database activity sql");
    for (const part of ["confidential", `blocked by ${pid}`, "INSERT INTO visits"])
      expect(activity).toContain(part);
    await typed(`bulkhead database terminate sql ${pid}`, { exitCode: 1 });
    await typed(`bulkhead database terminate sql ${pid} --yes`);
    await allIsUp();
    const slow = await openSession(uri, "slow", "SELECT pg_sleep(300);");
    await typed(`bulkhead database cancel sql ${slow} --yes`);
    await expect
      .poll(() => onPrimary(`SELECT state FROM pg_stat_activity WHERE pid = ${slow}`), slowly)
      .toBe("idle");
    expect(await typed("bulkhead audit list")).toMatch(/cancel[^]*terminate|terminate[^]*cancel/);
  }));

it("refuses a deployment after which the application could not work", () =>
  withoutFailedRequests(async () => {
    const readOnly = declare({ settings: { default_transaction_read_only: "on" } });
    expect(await applyEdit(readOnly, { exitCode: 1 })).toContain("would make every write fail");
    const elsewhere = declare({ clients: ["host app app 10.99.0.0/24 scram-sha-256"] });
    expect(await applyEdit(elsewhere, { exitCode: 1 })).toContain("The application at 10.77.0.");
    await applyEdit(declare({ clients: ["host app app samenet scram-sha-256"] }));
    expect(await typed("bulkhead database create sql reports", { exitCode: 1 })).toContain(
      "host reports reports samenet scram-sha-256",
    );
  }));

it("is not up while ALTER SYSTEM has made it read-only", async () => {
  await onPrimary("ALTER SYSTEM SET default_transaction_read_only = on; SELECT pg_reload_conf()");
  await expect.poll(database, slowly).toMatchObject({ state: "degraded", cause: "read-only" });
  await onPrimary(printed((await database())?.fix ?? "", /ALTER SYSTEM .*/));
  await allIsUp();
});

it("changes the password with one command, and no request fails", async () => {
  const output = await withoutFailedRequests(() => typed("bulkhead database password sql app"));
  await expectOnly(printed(output, connectionString));
});

it("gets a dropped table back with two commands, from a copy that is removed on request", () =>
  withoutFailedRequests(async () => {
    await untilIdle();
    await onPrimary("SET ROLE app; CREATE TABLE invoices AS SELECT generate_series(1, 100000) AS id");
    const at = new Date(await nextSecond()).toISOString();
    await onPrimary("DROP TABLE invoices");
    const copy = printed(await typed(`bulkhead database copy sql --to ${at}`), connectionString);
    await typed("bulkhead database recover sql app invoices --as invoices");
    expect(await onPrimary("SET ROLE app; SELECT count(*) FROM invoices")).toBe("100000");
    await expectIsolated(copy, address);
    expect(await typed("bulkhead database copy sql")).toContain(copy);
    expect(await typed("bulkhead database copy sql --to latest", { exitCode: 1 })).toContain(
      "already has a copy",
    );
    const logs = "bulkhead audit list --json --limit 500; bulkhead jobs --json; journalctl -u bulkhead";
    expect(`${await sh(controller, logs)}${await sh(witness, "journalctl")}`).not.toContain(
      new URL(copy).password,
    );
    expect(await sh(witness, "systemctl show -P RuntimeMaxUSec bulkhead-copy-data-sql")).toMatch(
      /^(1d|23h 59min)/,
    );
    await typed("bulkhead database copy sql --remove --yes");
    expect(await inCopy(copy, "SELECT 1")).toContain("Connection refused");
    expect(await sh(witness, "ls /var/lib/bulkhead-backups")).not.toContain("copy");
  }));

it("does the same in a browser", () =>
  inSiteConsole(controller, (page) =>
    withoutFailedRequests(async () => {
      const [dialog, pid] = [page.getByRole("dialog"), await blockOrders(uri, "second")];
      await page
        .getByRole("link", { name: "View the sessions of data/sql" })
        .first()
        .click({ timeout: 60_000 });
      await inBrowser(page.getByRole("table", { name: "Sessions" })).toContainText("confidential");
      await inBrowser(page.getByRole("table", { name: "Statements that cost most" })).toContainText(
        "INSERT INTO visits",
      );
      await button(page, `Terminate ${pid}`).click();
      await button(dialog, "Terminate session").click();
      await inBrowser(dialog).toBeHidden();
      await allIsUp();
      await button(page, "Start a copy").click();
      await dialog.getByLabel("Copy as of").selectOption("latest");
      await button(dialog, "Start the copy").click();
      await inBrowser(dialog).toContainText("The copy runs on witness-1");
      await page.keyboard.press("Escape");
      await button(page, "Show the connection string").click();
      await inBrowser(page.getByText("postgresql://bulkhead_copy:")).toBeVisible();
      await button(page, "Recover data").click();
      await dialog.getByLabel("Database", { exact: true }).fill("app");
      await button(dialog, "Recover").click();
      await inBrowser(dialog).toContainText("is now the database app_recovered");
      expect(await onPrimary("\\connect app_recovered\nSELECT count(*) FROM invoices")).toBe("100000");
      await page.keyboard.press("Escape");
      await button(page, "Remove the copy").click();
      await button(dialog, "Remove the copy").click();
      await inBrowser(dialog).toBeHidden();
      await button(page, "Change password").click();
      await dialog.getByLabel("User", { exact: true }).fill("app");
      await inBrowser(dialog).toContainText("The application of web restarts");
      await button(dialog, "Change password").click();
      await inBrowser(dialog.getByLabel("Connection string", { exact: true })).toBeVisible();
      await page.keyboard.press("Escape");
      await inBrowser(dialog).toContainText("The previous password of app no longer works");
      await expectOnly((await dialog.getByLabel("Connection string", { exact: true }).textContent()) ?? "");
    }),
  ));

it("keeps the application working if the primary is lost during a change of the password", async () => {
  await waitForHealthyPair();
  const primary = await until("a primary", owner);
  const changing = typed("bulkhead database password sql app || :");
  await expect
    .poll(
      () => onPrimary(`SELECT count(rolpassword) FROM pg_authid WHERE rolname IN ('app', 'app.alt')`),
      slowly,
    )
    .toBe("2");
  await expect
    .poll(() => sh(controller, "bulkhead jobs"), slowly)
    .toMatch(/running.*New password|New password.*running/);
  await lab({ verb: "kill", node: primary });
  const output = await changing;
  await heal(primary);
  await allIsUp();
  // A host that fails its probe during the failover rolls the deployment back.
  if (output.includes("no longer works")) await expectOnly(printed(output, connectionString));
  else expect([output.includes("may still work"), await canLogIn(uri)]).toEqual([true, true]);
  await withoutFailedRequests(() => sh(controller, "sleep 5"));
});

it("lists 500 sessions beside 200 databases, and the doctor proposes a setting that was removed", async () => {
  await asRoot("client", "systemctl stop 'visitor-*'");
  await applyEdit(declare({ settings: { max_connections: "600", log_lock_waits: undefined } }));
  expect(await typed("bulkhead doctor data || :")).toContain("log_lock_waits: on");
  await onPrimary(
    "SELECT format('CREATE DATABASE d%s STRATEGY wal_log', n) FROM generate_series(1, 200) n \\gexec",
  );
  await openSession(uri, "holder", "BEGIN; UPDATE orders SET id = 2;");
  await asRoot(
    "client",
    `echo 'UPDATE orders SET id = 3' >update.sql; systemd-run -qG pgbench -n -c 500 -t 1 -f /root/update.sql '${uri}'`,
  );
  await expect.poll(async () => (await database())?.reason, slowly).toContain("500 sessions");
  for (const command of ["bulkhead database activity sql", "bulkhead show sql || :", "bulkhead --version"])
    console.log(`${command}: ${await timeOf(controller, `{ ${command}; }`)} ms`);
  await inSiteConsole(controller, async (page) => {
    const link = page.getByRole("link", { name: "View the sessions of data/sql" }).first();
    await inBrowser(link).toBeVisible();
    // In the page itself, because a search by role takes long among 200 rows.
    const loadMs = await page.evaluate<number>(`(async () => {
      const began = performance.now();
      const shows = (text) => document.querySelector("main").textContent.includes(text);
      [...document.links].find((link) => link.href === new URL(${JSON.stringify(await link.getAttribute("href"))}, location).href).click();
      while (!(shows("UPDATE orders") && shows("postgresql://")) && performance.now() - began < 60000)
        await new Promise(requestAnimationFrame);
      return performance.now() - began;
    })()`);
    console.log(`The database's page: ${Math.round(loadMs)} ms`);
    await inBrowser(page.getByRole("table", { name: "Sessions" })).toContainText("UPDATE orders");
    await button(page, "Show all 201 databases").click();
    await page.getByLabel("Search databases").fill("d99");
    await inBrowser(page.getByRole("table", { name: "Databases" })).toContainText("/d99");
  });
  expect((await sh(controller, "bulkhead show sql || :")).match(/^d\d+ /gm)).toHaveLength(200);
  expect(
    (await sh(controller, "bulkhead database activity sql --all")).match(/blocked by \d+/g),
  ).toHaveLength(500);
});
