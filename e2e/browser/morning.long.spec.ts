/** At 8 a.m., on a dedicated controller with a week of history, an admin reviews the night and last Tuesday. */
import { type ChildProcessByStdio, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import type { Readable, Writable } from "node:stream";
import { expect, type Page, test } from "@playwright/test";
import pg from "pg";
import { account } from "./session.ts";

test.describe.configure({ mode: "serial" });

const root = join(import.meta.dirname, "../..");
const hourMs = 3_600_000;
const eight = Math.floor(Date.now() / hourMs) * hourMs;
/** Picks the time zone in which it is 8 a.m. right now. */
const hoursEast = ((8 - new Date(eight).getUTCHours() + 36) % 24) - 12;
const timezoneId = `Etc/GMT${hoursEast > 0 ? "-" : "+"}${Math.abs(hoursEast)}`;
const daysSinceTuesday = ((new Date(eight + hoursEast * hourMs).getUTCDay() + 4) % 7) + 1;

let controller: ChildProcessByStdio<Writable, Readable, null>;
let baseURL: string;
let databaseUrl: string;
let page: Page;
const problems: string[] = [];

test.beforeAll(async ({ browser }) => {
  test.setTimeout(180_000);
  const times = [eight + (6 - 24 * daysSinceTuesday) * hourMs, eight - 6 * hourMs].map(String);
  const program = join(root, "apps/controller/src/testing/past-week-program.ts");
  controller = spawn(process.execPath, [program, JSON.stringify(account), ...times], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  await once(controller.stdout, "readable");
  [baseURL = "", databaseUrl = ""] = String(controller.stdout.read()).trim().split(" ");
  page = await (await browser.newContext({ baseURL, timezoneId })).newPage();
  page.on("pageerror", (error) => problems.push(error.message));
  await page.goto("/sign-in");
  await page.getByLabel("Email address").fill(account.email);
  await page.getByLabel("Password").fill(account.password);
  await page.getByLabel("Password").press("Enter");
});

test.afterEach(() => expect(problems).toEqual([]));

test.afterAll(async () => {
  await page?.context().close();
  controller.stdin.end();
  if (controller.exitCode === null) await once(controller, "exit");
});

async function exported(format: string): Promise<string> {
  const download = page.waitForEvent("download");
  await page.getByRole("link", { name: `Export ${format}` }).click();
  return await (await download).path();
}

const verify = (...words: string[]): string =>
  execFileSync(process.execPath, [join(root, "apps/cli/bin/bulkhead.mjs"), "audit", "verify", ...words], {
    encoding: "utf8",
  });

test("an overnight incident can be reviewed the next morning", async () => {
  await expect(page.getByText(/\d incidents? resolved in the last 24 hours/)).toBeVisible();
  await page.getByRole("link", { name: "View incidents" }).click();
  await page.getByRole("list", { name: "Incidents" }).locator("summary", { hasText: "web-3" }).click();
  await expect(page.getByRole("list", { name: "Timeline" }).getByRole("listitem")).toContainText([
    /^0[12]:\d\d:\d\d.*web-3/,
    /^02:.*on-call/,
    /^02:2.*Ada Admin started web-3/,
    /^02:.*on-call/,
  ]);
  await expect(page.getByText(/^Resolved after 2\d min/).first()).toBeVisible();
});

test("three clicks show who drained web-2 last Tuesday, and the export verifies", async () => {
  await page.goto("/audit");
  const filters = page.getByRole("search", { name: "Audit log filters" });
  for (const name of [/^Tue /, /^web-2/, /^wlbs.drainstop(?!-)/])
    await filters.getByRole("button", { name }).click();
  await expect(page.getByRole("table", { name: "Audit records" }).locator("tbody tr")).toHaveText([
    /Ada Admin drained web-2/,
  ]);
  const file = await exported("CSV");
  expect(readFileSync(file, "utf8")).toContain(",Ada Admin,wlbs.drainstop,wlbs-host,web-2,done,");
  expect(verify(file)).toContain("Intact: 2 records. All belong to the log");
});

test("a target can be added and fixed, and its checkpoints verify an export", async () => {
  let received = "";
  const collector = createServer((request, response) => {
    const isKnown = request.headers.authorization === "Bearer sesame";
    request.on("data", (chunk) => (received += isKnown ? String(chunk) : ""));
    request.on("end", () => response.writeHead(isKnown ? 200 : 401).end());
  }).unref();
  await once(collector.listen(0, "127.0.0.1"), "listening");
  await page.getByRole("link", { name: "Targets and integrity" }).click();
  await page.getByRole("button", { name: "Add target" }).click();
  const dialog = page.getByRole("dialog");
  const save = dialog.getByRole("button", { name: "Save" });
  await dialog.getByLabel("Address").fill("127.0.0.1");
  await save.click();
  await expect(dialog.getByLabel("Address")).toHaveAccessibleDescription(/Use the form/);
  await dialog.getByLabel("Address").fill(`http://127.0.0.1:${(collector.address() as AddressInfo).port}/`);
  await dialog.getByLabel("Format").selectOption("OCSF");
  await save.click();
  const targets = page.getByRole("table", { name: "Targets" });
  await expect(targets).toContainText("it answered 401");
  await page.getByRole("button", { name: "Check now" }).click();
  await expect(page.getByText("The log is intact")).toBeVisible();
  await targets.getByRole("button", { name: "Edit" }).click();
  await dialog.getByLabel("Bearer token").fill("sesame");
  await save.click();
  await expect(targets).toContainText("Up to date");
  expect(received).toContain('"class_name":"Authentication"');
  const [key = ""] = /--key=\S+/.exec(await page.getByText("--key=").innerText()) ?? [];
  await targets.getByRole("button", { name: "Remove" }).click();
  await dialog.getByRole("button", { name: "Remove" }).click();
  await expect(page.getByText("No targets yet")).toBeVisible();
  await page.getByRole("link", { name: "Back to audit log" }).click();
  const kept = test.info().outputPath("collector.log");
  writeFileSync(kept, received);
  expect(verify(await exported("OCSF"), "--checkpoints", kept, key)).toMatch(/Signed up to record \d+/);
});

test("deleting an event from the database raises an alert until an admin accepts the log, even on a phone", async () => {
  const owner = new pg.Client(databaseUrl);
  await owner.connect();
  await owner.query('set session_replication_role = replica; delete from "AuditEvent" where "seq" = 7');
  await owner.end();
  await page.getByRole("link", { name: "Targets and integrity" }).click();
  await page.getByRole("button", { name: "Check now" }).click();
  await expect(page.getByText(/^Record 7 is missing/)).toBeVisible();
  await page.goto("/incidents");
  await expect(page.getByRole("list", { name: "Incidents" })).toContainText("The audit log is not intact");
  await page.setViewportSize({ width: 390, height: 844 });
  await page.goto("/audit");
  await page.getByRole("button", { name: "Accept log" }).click();
  await page.getByLabel("Reason").fill("a damaged disk");
  await page.getByRole("button", { name: "Accept", exact: true }).click();
  await expect(page.getByText("The audit log failed its integrity check", { exact: true })).toHaveCount(0);
  expect(await page.evaluate("document.documentElement.scrollWidth - innerWidth")).toBeLessThanOrEqual(0);
});
