/**
 * The console from an administrator's point of view: initial setup, the live fleet, a refused deployment and the
 * audit log. No page may log a browser error or send a request to another origin.
 */
import { type BrowserContext, expect, type Page, test } from "@playwright/test";
import { editor, editorText, setEditorText } from "./editor.ts";
import { nodeRow, serviceRow } from "./rows.ts";
import { account, hasLab, inLab, watch } from "./session.ts";

test.describe.configure({ mode: "serial" });

/** The quick check runs only these tests. */
const quick = { tag: "@quick" };

let context: BrowserContext;
let page: Page;
const problems: string[] = [];

test.beforeAll(async ({ browser }) => {
  context = await browser.newContext();
  page = await context.newPage();
  watch(page, problems);
});

test.afterEach(() => {
  expect(problems).toEqual([]);
});

test.afterAll(async () => {
  await context.close();
});

test("requires signing in", quick, async () => {
  const answer = await page.request.get("/trpc/fleet.snapshot");
  expect(answer.status()).toBe(401);
  await page.goto("/machines");
  await expect(page).toHaveURL(/\/sign-in/);
  problems.length = 0; // The browser logs the 401 that this test is about.
});

test("the setup link creates the first administrator and works only once", quick, async () => {
  const link = process.env.BULKHEAD_SETUP_URL ?? "";
  expect(link).toContain("/setup?token=");
  await page.goto(link);
  await page.getByLabel("Name").fill(account.name);
  await page.getByLabel("Email address").fill(account.email);
  await page.getByLabel("Password").fill(account.password);
  await page.getByRole("button", { name: "Create administrator" }).click();
  await expect(page.getByRole("heading", { name: "Overview" })).toBeVisible();
  const again = await page.request.post("/trpc/setup.complete", {
    data: { json: { ...account, token: new URL(link).searchParams.get("token") } },
  });
  expect(again.ok()).toBe(false);
});

test("the overview is live", quick, async () => {
  await expect(page.locator("[data-link=live]")).toBeVisible();
  await expect(page.getByText("The wall is intact", { exact: false })).toBeVisible();
  if (!hasLab) return;
  for (const node of ["web-1", "web-2", "web-3", "db-1", "db-2", "witness-1"]) {
    await expect(page.getByText(node, { exact: true }).first()).toBeVisible();
  }
});

test("the overview leads with services, and each has a history", inLab, async () => {
  test.skip(!hasLab, "needs the lab");
  const sql = serviceRow(page, "data/sql");
  await expect(sql).toContainText(/Up.*\d %/);
  await expect(serviceRow(page, "web/http")).toHaveText(/web\/http.*uses.*data\/sql/);
  await page.getByRole("link", { name: "web/http", exact: true }).press("Enter");
  await expect(nodeRow(page.getByRole("table", { name: "Members" }), "web-2")).toContainText(
    /Serving.*33.3 %.*nginx.service/,
  );
  await expect(page.getByText("Protected", { exact: true })).toBeVisible();
  const checks = page.getByRole("table", { name: "Outside checks" });
  await expect(checks).toContainText(/db-1.*10.77.0.100:80.*web-1, web-2, web-3.*connection accepted.*\d ms/);
  await page.getByRole("link", { name: "Last day" }).click();
  await expect(page).toHaveURL(/\/services\?id=web%2Fhttp&range=day/);
  await expect(page.getByRole("img", { name: /^State over time/ })).toBeVisible();
  await page.getByRole("table", { name: "Events" }).getByRole("link", { name: "Deployment" }).first().click();
  await expect(page).toHaveURL(/\/changes\?id=/);
});

test("a cluster page shows every host with its share of the traffic", inLab, async () => {
  test.skip(!hasLab, "needs the lab");
  await page.goto("/services/wlbs?cluster=web");
  for (const node of ["web-1", "web-2", "web-3"]) {
    const row = nodeRow(page.getByRole("table", { name: "Hosts of web" }), node);
    await expect(row).toContainText("33.3 %");
    await expect(row).toContainText("Converged");
    await expect(row).toContainText(/[1-9][0-9.,]* packets\/s/);
  }
});

test("a pair page shows which node owns the group", inLab, async () => {
  test.skip(!hasLab, "needs the lab");
  await page.goto("/services/mscs?cluster=data");
  const sql = page.getByRole("article", { name: "Group data/sql" });
  await expect(sql.getByText(/Running on db-[12]/)).toBeVisible();
  await expect(sql.getByRole("button", { name: /Move group to db-[12]/ })).toBeEnabled();
});

test("a node shows its usage, one way to take it out, and one to silence its alerts", {
  tag: "@long",
}, async () => {
  test.skip(!hasLab, "there are no nodes without the lab");
  await page.goto("/machines");
  for (const name of ["web-1", "db-1", "witness-1"])
    await expect(nodeRow(page, name)).toContainText(/\d+ %\d+ %/);
  await page.getByRole("button", { name: "Actions for web-1" }).click();
  await page.getByRole("menuitem", { name: "Take out of service" }).click();
  const takeOut = page.getByRole("dialog", { name: "Take web-1 out of service" });
  await takeOut.getByRole("button", { name: "Cancel" }).click();
  await expect(page.locator("dl[aria-label='Usage']")).toContainText(
    /CPU\d+ %.*Memory\d+ %.* of .*Disk.*Updates/,
  );
  const header = page.getByRole("main").locator("header").first();
  await expect(header.getByRole("button")).toHaveText(["Take out of service", ""]);
  await page.getByRole("button", { name: "Actions for web-1" }).click();
  await expect(page.getByRole("group", { name: "Advanced" })).toContainText("Drain and stop host");
  await page.getByRole("menuitem", { name: "Silence alerts" }).click();
  await expect(page.getByRole("dialog", { name: "Silence alerts" }).getByLabel("Applies to")).toHaveValue(
    "web-1",
  );
});

test("a released URL leads to its new page", async () => {
  await page.goto("/load-balancing?cluster=web&view=rules");
  await expect(page).toHaveURL("/services/wlbs?cluster=web&view=rules");
  await expect(page.getByRole("heading", { name: "web", level: 1 })).toBeVisible();
});

test("enrollment shows an install command that does not contain the token", async () => {
  await page.goto("/machines");
  await page.getByRole("button", { name: "Enroll a machine" }).first().click();
  const dialog = page.getByRole("dialog");
  await dialog.getByLabel("Name").fill("web-9");
  await dialog.getByRole("button", { name: /Create token/ }).click();
  await expect(dialog).toContainText("install.sh");
  const command = await dialog.getByText("install.sh", { exact: false }).first().innerText();
  expect(command).not.toContain("bh1.");
  await page.keyboard.press("Escape");
});

test("the editor completes fields, explains them and marks errors, by keyboard", async () => {
  await page.goto("/changes?new");
  const start = "version: 1\nwlbs:\n  web:\n    vips: [10.77.0.100/24]\n    hosts: {}\n    ";
  await setEditorText(page, `${start}partit`);
  await page.keyboard.press("Control+Space");
  await page.getByRole("option", { name: "partition" }).click();
  await expect(page.getByRole("option")).toHaveText(["majority", "serve"]);
  await page.keyboard.type("sometimes");
  const help = page.getByRole("region", { name: "Help for the current line" });
  await expect(help).toContainText(/^Line 6: .*serve/);
  await page.keyboard.press("ArrowUp");
  await expect(help).toContainText("The hosts that share the virtual IPs.");
  expect(await editorText(page)).toBe(`${start}partition: sometimes`);
  await page.keyboard.press("Shift+ArrowUp");
  await page.keyboard.press("Shift+ArrowUp");
  await page.keyboard.type(" ");
  await page.keyboard.press("Tab");
  await expect(editor(page)).not.toBeFocused();
});

test("a deployment that breaches the wall is refused with its rule, reason and fix", quick, async () => {
  await page.goto("/changes?new");
  await setEditorText(page, acrossTheWall);
  await page.getByRole("button", { name: "Plan", exact: true }).click();
  const verdict = page.locator("main");
  await expect(verdict).toContainText("R1");
  await expect(verdict).toContainText("Q223157");
  await expect(verdict).toContainText("R4");
  const drawing = page.getByRole("figure", { name: "The two uses of web-2" });
  await expect(drawing).toContainText(
    /Front tier: a host of cluster web.*The wall.*Back tier: a node of pair data/,
  );
  await drawing.getByRole("button", { name: "Line 12" }).click();
  await expect(editor(page)).toBeFocused();
  await expect(page.getByRole("region", { name: "Help for the current line" })).toContainText(
    /^Line 12: Node web-2 cannot be/,
  );
  await expect(page.getByRole("button", { name: /^Apply/ })).toHaveCount(0);
});

test("a draft survives leaving the page", async () => {
  await page.getByRole("link", { name: "Machines" }).first().click();
  await expect(page.getByRole("heading", { name: "Machines" })).toBeVisible();
  await page.goto("/changes?new");
  await expect.poll(() => editorText(page)).toBe(acrossTheWall);
  await page.getByRole("button", { name: "Discard changes" }).click();
  await expect.poll(() => editorText(page)).not.toBe(acrossTheWall);
});

test("a plan that removes a pair warns about it and requires typing its name", async () => {
  const [withoutPairs = ""] = (await editorText(page)).split("mscs:");
  await setEditorText(page, withoutPairs.replace(/(, |\n +)(uses: \[data\/sql\]|pgbouncer: true)/g, ""));
  await page.getByRole("button", { name: "Plan", exact: true }).click();
  await expect(page.getByRole("region", { name: "Removals" })).toContainText("pair data");
  await page.getByRole("button", { name: /^Apply/ }).click();
  const dialog = page.getByRole("dialog");
  await expect(dialog.getByRole("button", { name: "Apply and remove" })).toHaveAttribute(
    "aria-disabled",
    "true",
  );
  await dialog.getByRole("button", { name: "Cancel" }).click();
  await page.getByRole("button", { name: "Discard changes" }).click();
});

test("the refusal is in the audit log, and the log can be exported", async () => {
  await page.goto("/audit");
  const row = page
    .getByRole("row")
    .filter({ hasText: "Ada Admin tried to create plan" })
    .filter({ hasText: "Refused" });
  await expect(row.first()).toBeVisible();
  const answer = await page.request.get("/api/audit/export?format=ndjson");
  expect(answer.status()).toBe(200);
  expect((await answer.text()).trim().split("\n").length).toBeGreaterThan(4);
});

test("three clicks filter the audit log by day, object and action, and the result can be exported", async () => {
  await page.goto("/audit");
  const filters = page.getByRole("search", { name: "Audit log filters" });
  await filters.getByRole("button", { name: "Today" }).click();
  await expect(filters.getByRole("button", { name: "Today", pressed: true })).toBeVisible();
  const answers = [];
  for (const name of ["Object", "Action"]) {
    await expect(filters).toHaveAttribute("aria-busy", "false");
    const group = filters.getByRole("group", { name });
    await group.getByRole("button").first().click();
    await expect(group.locator("input")).not.toHaveValue("");
    answers.push(await group.locator("input").inputValue());
  }
  const [object = "", action = ""] = answers;
  const records = page.getByRole("table", { name: "Audit records" });
  await expect(filters).toHaveAttribute("aria-busy", "false");
  await records.getByRole("button").first().click();
  await expect(records).toContainText(`"action": "${action}`);
  expect(page.url()).toContain(`action=${action}`);
  const href = await page.getByRole("link", { name: "Export CSV" }).getAttribute("href");
  const file = await (await page.request.get(href ?? "")).text();
  const events = file.split("\r\n").filter((line) => line.startsWith("event,"));
  expect(events.slice(0, -1).every((line) => line.includes(`,${action},`) && line.includes(object))).toBe(
    true,
  );
  expect(events.at(-1)).toContain("audit.export");
});

test("a filter click registers while the previous request is still pending", async () => {
  await page.goto("/audit");
  const filters = page.getByRole("search", { name: "Audit log filters" });
  const actions = filters.getByRole("group", { name: "Action" });
  await expect(actions.getByRole("button").first()).toBeVisible();
  const answer = Promise.withResolvers<void>();
  await page.route(/audit\.summary/, (route) => answer.promise.then(() => route.continue()));
  await filters.getByRole("button", { name: "Today" }).click();
  await expect(filters).toHaveAttribute("aria-busy", "true");
  await actions.getByRole("button").first().click();
  await expect(actions.locator("input")).not.toHaveValue("");
  answer.resolve();
  await expect(filters).toHaveAttribute("aria-busy", "false");
  await page.unrouteAll({ behavior: "wait" });
});

test("every page fits on a phone", { tag: "@long" }, async () => {
  await page.setViewportSize({ width: 390, height: 844 });
  for (const path of [
    "/",
    "/services",
    "/services?id=web/http",
    "/services?id=data/sql",
    "/readiness",
    "/machines",
    "/changes",
    "/readiness/what-if",
    "/audit",
    "/incidents",
    "/settings",
  ]) {
    await page.goto(path);
    await expect(page.getByRole("heading").first()).toBeVisible();
    const overflow = await page.evaluate("document.documentElement.scrollWidth - innerWidth");
    expect(overflow, `${path} is wider than the screen`).toBeLessThanOrEqual(0);
  }
});

const acrossTheWall = `version: 1
wlbs:
  web:
    vips: [10.77.0.100/24]
    hosts:
      web-1: { id: 1, interface: eth0, dedicatedIp: 10.77.0.1/24 }
      web-2: { id: 2, interface: eth0, dedicatedIp: 10.77.0.2/24 }
    rules:
      http: { ports: 80, protocol: tcp, affinity: none }
mscs:
  data:
    nodes: [web-2, db-2]
    witness: witness-1
    fencing: { agent: fence_bulkhead_lab }
    groups:
      sql:
        resources:
          ip: { type: ipAddress, address: 10.77.0.100/24 }
`;
