/** On fake agents: ordinary steps that must lose no setting, and mislead nobody. */
import { execFileSync } from "node:child_process";
import { expect, type Locator, type Page, test } from "@playwright/test";
import { deploy } from "../src/fleet.ts";
import { mutate, query } from "../src/system.ts";
import { editorText } from "./editor.ts";
import { reportFault } from "./fake-fleet.ts";
import { recordMutations, withoutRefusals } from "./mutations.ts";
import { openPage } from "./pages.ts";
import { nodeRow } from "./rows.ts";
import { account, hasLab, signIn, watch } from "./session.ts";

test.skip(hasLab, "needs the fake agents");
test.describe.configure({ timeout: 240_000 });

let page: Page;
const problems: string[] = [];

const dialog = (): Locator => page.getByRole("dialog");
const button = (name: string): Locator => page.getByRole("button", { name, exact: true });
const field = (label: string): Locator => dialog().getByLabel(label, { exact: true });

test.beforeAll(async ({ browser }) => {
  page = await signIn(browser, problems);
});

test.afterEach(() => {
  expect(withoutRefusals(problems)).toEqual([]);
});

test.afterAll(async () => {
  await page.context().close();
});

test("a contact point is not replaced by a new one, and a new URL asks for its secrets again", async () => {
  const settings = { to: "http://127.0.0.1:9/old", bearer: "sesame", secret: "sixteen-characters" };
  await mutate("alerts.setContact", { name: "duty", kind: "webhook", settings });
  const stored = (): Promise<unknown> => query("alerts.contacts");
  await openPage(page, "/settings?page=contacts");
  await button("Add contact point").click();
  await field("Type").selectOption("Webhook");
  await field("Name").fill("duty");
  await field("To").fill(settings.to);
  await button("Save").click();
  await expect(dialog()).toContainText("Contact point duty already exists");
  await button("Cancel").click();

  await button("Edit").click();
  await expect(field("Bearer token")).toHaveAttribute("placeholder", "unchanged");
  await field("To").fill("http://127.0.0.1:9/new");
  await button("Save").click();
  for (const label of ["Bearer token", "Signing secret"]) {
    await expect(field(label)).toHaveAttribute("placeholder", "");
    await expect(field(label)).toHaveAccessibleDescription(/^Enter it again/);
  }
  expect(await stored()).toMatchObject([{ settings: { to: settings.to }, secrets: { length: 2 } }]);
  await field("Bearer token").fill("another");
  await field("Continue without it").check();
  await button("Save").click();
  await expect(dialog()).toHaveCount(0);
  expect(await stored()).toMatchObject([{ settings: { to: "http://127.0.0.1:9/new" }, secrets: ["bearer"] }]);
  await mutate("alerts.removeContact", { name: "duty" });
});

test("an audit target is not replaced by a new one", async () => {
  const url = "http://127.0.0.1:9/audit";
  await mutate("audit.sendTo", { url, format: "ocsf" });
  await openPage(page, "/audit?show=targets");
  await button("Add target").click();
  await field("Address").fill(` ${url}`);
  await button("Save").click();
  await expect(field("Address")).toHaveAccessibleDescription(/already exists/);
  expect(await query("audit.targets")).toMatchObject([{ format: "ocsf" }]);
  await mutate("audit.stopSending", { url });
});

test("Users shows the latest error, and keeps what was typed", async () => {
  await openPage(page, "/settings?page=users");
  await page.getByLabel("Email address to invite").fill(account.email);
  await button("Invite").click();
  await expect(page.getByRole("main")).toContainText("B-known-person");
  await expect(page.getByLabel("Email address to invite")).toHaveValue(account.email);
  await page.getByLabel(`Role of ${account.email}`).selectOption("viewer");
  await expect(page.getByRole("main")).toContainText("B-last-admin");
  await expect(page.getByRole("main")).not.toContainText("B-known-person");
});

test("an invalid filter of the audit log exports nothing", async () => {
  for (const filter of ["from=2026-02-02 10:00&until=2026-02-01 10:00", "on=someday", "outcome=maybe"]) {
    await openPage(page, `/audit?${filter}`);
    await expect(button("Export CSV")).toHaveAttribute("title", /ends before it starts|is not a valid/);
    await expect(page.getByRole("link", { name: /^Export/ })).toHaveCount(0);
  }
});

test("the last serving host cannot move its clients away, even in a dialog that is already open", async () => {
  await reportFault("none");
  await openPage(page, "/services?id=web/http");
  const move = nodeRow(page.getByRole("table", { name: "Members" }), "web-1").getByText("Move clients away");
  await move.click();
  await reportFault("last-host");
  const refusal = /web-1 is the last healthy host of web.http/;
  await expect(dialog()).toContainText(refusal);
  await expect(dialog().getByRole("button", { name: /^Drain/ })).toBeDisabled();
  await button("Cancel").click();
  await expect(move).toBeDisabled();
  await expect(move).toHaveAttribute("title", refusal);
  await openPage(page, "/machines?node=web-1&maintain");
  await button("Show plan").click();
  await expect(dialog()).toContainText(refusal);
  await reportFault("none");
});

test("the palette finds a unit, a restart and the drill of one machine", async () => {
  await openPage(page, "/");
  await page.keyboard.press("Control+k");
  for (const [words, label] of [
    ["nginx", "web/http"],
    ["restart", "Restart nginx.service on web-1"],
    ["drill web-1", "Start a drill on web-1"],
  ] as const) {
    await page.getByPlaceholder("Find a page").fill(words);
    await expect(page.getByRole("option").first()).toContainText(label);
  }
  await page.keyboard.press("Enter");
  await expect(field("Scope")).toHaveValue("web-1");
  await button("Show steps").click();
  const steps = dialog().getByRole("list", { name: "Steps in order" });
  await expect(steps).toContainText("web-1");
  await expect(steps).not.toContainText(/(web-2|db-1):/);
});

test("the support bundle downloads as an archive", async () => {
  await openPage(page, "/settings?page=controller");
  const [download] = await Promise.all([
    page.waitForEvent("download"),
    button("Download support bundle").click(),
  ]);
  expect(execFileSync("tar", ["-tzf", await download.path()], { encoding: "utf8" })).toMatch(
    /^bulkhead-support-\w+\/nodes\/web-1/m,
  );
});

test("an unapplied plan keeps what was deployed after it, and asks about a conflict", async () => {
  const { yaml } = await query<{ yaml: string }>("intent.current");
  const threshold = (value: number) => (text: string) =>
    text.replace(/threshold: \d+/, `threshold: ${value}`);
  await mutate("plans.create", { yaml: threshold(7)(yaml) });
  await mutate("plans.create", { yaml: yaml.replace("ports: 8081", "ports: 8082") });
  await deploy(threshold(50));
  const open = async (position: number): Promise<void> => {
    await openPage(page, "/changes");
    await page.getByRole("table", { name: "Unapplied plans" }).locator("tbody button").nth(position).click();
    await expect(page).toHaveURL("/changes?new");
  };
  await open(0);
  await expect.poll(() => editorText(page)).toBe(threshold(50)(yaml).replace("ports: 8081", "ports: 8082"));
  await button("Discard changes").click();
  await open(1);
  await expect(page.getByRole("region", { name: "Changes by others" })).toContainText("You both changed");
  await expect(button("Plan")).toBeDisabled();
  await button("Discard changes").click();
  await deploy(() => yaml);
});

// These come last, because the pair keeps its replicated database.
test("the restore dialog shows the time as typed and in UTC, 20 times in one tab", async ({ browser }) => {
  await reportFault("replicated");
  await expect.poll(() => query("deployments.list", { limit: 1 })).toMatchObject([{ state: "done" }]);
  const storageState = await page.context().storageState();
  const context = await browser.newContext({ storageState, timezoneId: "Asia/Kolkata" });
  const tab = await context.newPage();
  watch(tab, problems);
  await openPage(tab, "/services?id=data/sql");
  const restore = tab.getByRole("dialog");
  for (let round = 10; round < 30; round++) {
    await tab.getByRole("button", { name: "Restore", exact: true }).click();
    await restore.getByLabel("Date and time").fill(`2026-03-01T03:15:${round}`);
    await restore.getByRole("button", { name: "Show what will be lost" }).click();
    await expect(restore).toContainText(`2026-03-01 03:15:${round} GMT+5:30 (2026-02-28 21:45:${round} UTC)`);
    await expect(restore).toContainText("2026-02-28 08:00:00 GMT+5:30 (2026-02-28 02:30:00 UTC)");
    if (round % 10 === 9) {
      await restore.getByLabel("Type data/sql to confirm").fill("data/sql");
      await restore.getByRole("button", { name: "Restore", exact: true }).click();
      await expect(restore).toContainText(`Restore of data/sql to 2026-02-28 21:45:${round} UTC`);
      const [job] = await query<{ id: string }[]>("jobs.list", { kind: "database", limit: 1 });
      await mutate("jobs.cancel", { id: job?.id });
      await expect(restore).toContainText("The data of data/sql is unchanged");
    }
    await tab.keyboard.press("Escape");
    await expect(restore).toHaveCount(0);
  }
  await tab.getByRole("link", { name: "Machines" }).first().click();
  await expect(tab.getByRole("heading", { name: "Machines" })).toBeVisible();
  await context.close();
});

test("a database's page terminates a blocker, and Esc keeps a new password on the screen", async () => {
  await openPage(page, "/services?id=data/sql#activity");
  await expect(
    page.getByText(/^499 sessions in shop .* process 7 \(user app, application "<b>shop/),
  ).toBeVisible();
  await expect(page.getByRole("table", { name: "Statements that cost most" })).toContainText("<img src=x>");
  await button("Terminate 7").click();
  await button("Terminate session").click();
  await expect(dialog()).toHaveCount(0);
  expect(JSON.stringify(await query("audit.list", { limit: 5 }))).toContain("database.terminate");
  for (const [action, label] of [
    ["Create database", "Name"],
    ["Change password", "User"],
  ] as const) {
    await button(action).click();
    await field(label).fill("shop");
    await dialog().getByRole("button", { name: action }).click();
    await expect(field("Connection string")).toContainText("postgresql://shop:");
    await page.keyboard.press("Escape");
    await expect(dialog()).toContainText("Copy the connection string first");
    await button("Close").last().click();
    await expect(dialog()).toHaveCount(0);
  }
});

test("Check the source names a difference, finds none after its fix, and starts no copy", async () => {
  await mutate("secrets.set", { name: "source", cluster: "data", value: "a password for a fake source" });
  const follow = 'follow: { hosts: [old.example.org], user: copier, password: "${secret:source}" }';
  await deploy((yaml) => yaml.replace("type: replicatedPostgresql,", (type) => `${type} ${follow},`));
  const sent = recordMutations(page);
  await openPage(page, "/services?id=data/sql");
  await button("Copy the source").click();
  await field("Type data/sql to confirm").fill("data/sql");
  await reportFault("source-differs");
  await button("Check the source").click();
  await expect(dialog()).toContainText("The source has a tablespace.");
  await expect(dialog()).toContainText("Move its tables.");
  await reportFault("source-matches");
  await button("Check the source").click();
  await expect(dialog()).toContainText("Both nodes can copy the source.");
  await expect(dialog()).not.toContainText("tablespace");
  expect(sent).toEqual(["databases.planFollow", "databases.planFollow"]);
});

test("Restart application restarts each host once", { tag: "@long" }, async () => {
  await deploy((yaml) => yaml.replace("    rules:\n", "    application: { units: [shop] }\n$&"));
  const sent = recordMutations(page);
  await openPage(page, "/services?id=web/http");
  await button("Restart application").click();
  await expect(dialog()).toContainText("Each host in turn is drained");
  await dialog().getByRole("button", { name: "Restart", exact: true }).dblclick();
  await expect(dialog().getByRole("listitem")).toHaveText(Array(3).fill(/^web-\dDone/), { timeout: 120_000 });
  expect(sent).toEqual(["releases.restart"]);
  await page.keyboard.press("Escape");
  await expect(dialog()).toHaveCount(0);
});
