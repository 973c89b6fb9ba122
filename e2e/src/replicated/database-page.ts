/** Drives the console's page of the lab's replicated database in a browser. */
import { expect as baseExpect, chromium, type Locator, type Page } from "@playwright/test";
import { inNode, query, url } from "../system.ts";
import { asAdmin } from "./admin.ts";
import { nodes, patience, protectedPair, sql } from "./pair.ts";
import { trustDatabases } from "./tls.ts";

const expect = baseExpect.configure({ timeout: 30_000 });
const slow = { timeout: patience.timeout };
const servicePath = "/services?id=data%2Fsql";

const button = (within: Page | Locator, name: string): Locator =>
  within.getByRole("button", { name, exact: true });
const link = (page: Page, name: string): Locator => page.getByRole("link", { name, exact: true }).first();
const fact = (page: Page, term: string): Locator => page.locator(`dt:text-is("${term}") + dd`);

/**
 * Needs a protected pair, and CHROMIUM_PATH unless Debian's chromium-headless-shell is installed. It leaves a new database and
 * `work_mem = 9MB` behind, and sets up backups if there are none.
 */
export async function driveDatabasePage(): Promise<void> {
  const browser = await chromium.launch({
    executablePath: process.env["CHROMIUM_PATH"] ?? "/usr/bin/chromium-headless-shell",
    args: ["--disable-background-networking", "--disable-gpu"],
  });
  try {
    const page = await browser.newPage({ baseURL: url, viewport: { width: 1440, height: 900 } });
    const errors: string[] = [];
    page.on("pageerror", ({ message }) => errors.push(`${page.url()}: ${message}`));
    await createAdmin(page);
    await readPage(page);
    await createDatabase(page);
    await changeSetting(page);
    const { backup } = await query<{ backup: unknown }>("databases.get", { cluster: "data", group: "sql" });
    if (backup === null) await setUpBackups(page);
    await testBackup(page);
    await previewRestore(page);
    expect(errors).toEqual([]);
  } finally {
    await browser.close();
  }
}

async function createAdmin(page: Page): Promise<void> {
  await page.goto(`/setup${new URL(process.env["BULKHEAD_SETUP_URL"] ?? "").search}`);
  await page.getByLabel("Email address").fill("dana@example.org");
  await page.getByLabel("Name").fill("Dana Database");
  await page.getByLabel("Password").fill("a replica is no backup");
  await page.getByRole("button", { name: "Create administrator" }).click();
  await expect(page.getByRole("heading", { name: "Overview" })).toBeVisible();
}

async function readPage(page: Page): Promise<void> {
  const { primary, replica } = await protectedPair();
  await page.goto(servicePath);
  await expect(page.getByRole("heading", { name: /^PostgreSQL \d+/ })).toBeVisible();
  await expect(fact(page, "Primary")).toHaveText(primary);
  await expect(fact(page, "Replica")).toHaveText(`${replica}, synchronous`);
  await expect(fact(page, "Connections")).toHaveText(/^\d+ of \d+$/);
  await expect(page.getByRole("table", { name: "Databases" })).toContainText(/@10\.77\.0\.50:5432\/shop/);
  await expect(page.getByRole("img", { name: /^Connections over time/ })).toBeVisible(slow);
  const marker = `marker_${Date.now()}`;
  await sql(primary, `SELECT ${marker}`);
  await link(page, "Logs").click();
  await expect(page.getByLabel("Unit", { exact: true })).toHaveValue(/^postgresql:sql\./);
  await expect(page.getByRole("log")).toContainText(`column "${marker}" does not exist`);
}

async function createDatabase(page: Page): Promise<void> {
  const [name, dialog] = [`app_${Date.now()}`, page.getByRole("dialog")];
  // The lab admits only the shop. The role postgresql adds this line.
  for (const node of nodes)
    await asAdmin(
      node,
      "echo 'host all all samenet scram-sha-256' >>$etc/pg_hba.conf; pg_ctl -s -D $data reload",
    );
  await page.goto(servicePath);
  await button(page, "Create database").click();
  await dialog.getByLabel("Name", { exact: true }).fill(name);
  await button(dialog, "Create database").click();
  const uri = (await dialog.getByLabel("Connection string").textContent()) ?? "";
  await trustDatabases("db-1");
  const { stdout, stderr } = await inNode("client", [
    "psql",
    "-XAtw",
    uri,
    "-c",
    "SELECT current_database()",
  ]);
  expect(stdout.trim(), stderr).toBe(name);
  await page.keyboard.press("Escape");
  await expect(dialog).toContainText("Copy the connection string first");
  await button(dialog, "Close").last().click();
  await expect(page.getByRole("table", { name: "Databases" })).toContainText(name, slow);
  await expect(page.locator("body")).not.toContainText(new URL(uri).password);
}

async function deploy(page: Page): Promise<void> {
  await button(page, "Add to draft").click();
  await button(page, "Plan").click();
  await page.getByRole("button", { name: /^Apply to/ }).click(slow);
  await expect(page.locator("main header").first().getByText("Applied", { exact: true })).toBeVisible(slow);
}

async function changeSetting(page: Page): Promise<void> {
  await page.goto(servicePath);
  await link(page, "Settings and clients").click();
  const field = page.getByLabel("PostgreSQL settings");
  const others = (await field.inputValue()).replace(/^work_mem .*$/m, "");
  await field.fill("port = 5433");
  await button(page, "Add to draft").click();
  await expect(page.getByRole("main")).toContainText("Bulkhead sets port itself");
  await field.fill(`${others}\nwork_mem = 9MB`);
  await deploy(page);
  for (const node of Object.values(await protectedPair()))
    expect(await sql(node, "SHOW work_mem")).toBe("9MB");
}

async function setUpBackups(page: Page): Promise<void> {
  await page.goto("/");
  await page
    .getByRole("list", { name: "Steps before production" })
    .getByRole("link", { name: "Set up backups of data/sql" })
    .click(slow);
  await expect(page.getByLabel("Backup machine", { exact: true })).toHaveValue("witness-1");
  await expect(page.getByLabel("Encryption key", { exact: true })).toHaveText(/^[0-9a-f]{64}$/);
  await page.getByLabel("I have saved the key").check();
  await deploy(page);
}

async function testBackup(page: Page): Promise<void> {
  const dialog = page.getByRole("dialog");
  await page.goto(servicePath);
  await expect(fact(page, "Last restore test")).toContainText("Passed", slow);
  await button(page, "Test the backup").click(slow);
  await button(dialog, "Test the backup").click();
  await expect(dialog.getByRole("progressbar")).toBeVisible();
  await page.goto("/changes");
  const newest = page
    .getByRole("row")
    .filter({ has: page.getByRole("cell", { name: "backup", exact: true }) });
  await expect(newest.first().locator("[data-role]")).toHaveText("Done", slow);
}

async function previewRestore(page: Page): Promise<void> {
  const dialog = page.getByRole("dialog");
  await page.goto(servicePath);
  await button(page, "Restore").click();
  await expect(dialog.getByRole("list", { name: "Restorable times" })).toContainText("to now", slow);
  await dialog.getByLabel("Restore to").selectOption("latest");
  await button(dialog, "Show what will be lost").click();
  await expect(dialog.getByRole("list", { name: "Consequences" })).not.toBeEmpty(slow);
  await expect(button(dialog, "Restore")).toBeDisabled();
  await dialog.getByLabel("Type data/sql to confirm").fill("data/sql");
  await expect(button(dialog, "Restore")).toBeEnabled();
}
