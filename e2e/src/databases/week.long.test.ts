/** A week's work on a database, with commands and in a browser, while an application logs in and writes for each request. */
import { expect as baseExpect, type Locator, type Page } from "@playwright/test";
import { expect, it } from "vitest";
import { startVisitors, withoutFailedRequests } from "../application/gitea.ts";
import { asRoot } from "../application/machines.ts";
import { seconds, slowly } from "../application/shown.ts";
import { sh } from "../machines/first-site.ts";
import { inSiteConsole } from "../manual/site-console.ts";
import { heal, protectedPair } from "../replicated/pair.ts";
import { trustDatabases } from "../replicated/tls.ts";
import { lab } from "../system.ts";
import { declare } from "./declare.ts";
import { applyEdit, controller, init, printed, typed, useMachines } from "./site.ts";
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
  const output = await init("--shared-sessions --database app --no-backup");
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
      await allIsUp();
      await button(page, "Change password").click();
      await dialog.getByLabel("User", { exact: true }).fill("app");
      await inBrowser(dialog).toContainText("The application of web restarts");
      await button(dialog, "Change password").click();
      await inBrowser(dialog.getByLabel("Connection string")).toBeVisible();
      await page.keyboard.press("Escape");
      await inBrowser(dialog).toContainText("The previous password of app no longer works");
      await expectOnly((await dialog.getByLabel("Connection string").textContent()) ?? "");
    }),
  ));

it("keeps the application working if the primary is lost during a change of the password", async () => {
  const { primary } = await protectedPair();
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
  expect(
    (await sh(controller, "bulkhead database activity sql --all")).match(/blocked by \d+/g),
  ).toHaveLength(500);
});
