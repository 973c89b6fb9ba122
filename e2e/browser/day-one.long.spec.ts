/**
 * Day one and day two, without YAML: from an empty controller and unenrolled machines to both tiers serving a client, and then a new
 * rule, a weight, an undo, two admins' drafts, and a host that leaves and returns. It runs its own controller and lab.
 */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, type Page, test } from "@playwright/test";
import { createAdmin, run, startOwnLab, stopOwnLab } from "./own-lab.ts";
import { serviceRow } from "./rows.ts";
import { account, hasLab } from "./session.ts";

test.describe.configure({ mode: "serial", timeout: 420_000 });
test.use({ actionTimeout: 60_000 });
test.skip(!hasLab, "needs the lab");

const slow = { timeout: 240_000 };
const hosts = ["web-1", "web-2", "web-3"];
const machines = [...hosts, "db-1", "db-2", "witness-1"];

let baseURL: string;
let page: Page;
const problems: string[] = [];

const field = (label: string, on = page) => on.getByLabel(label, { exact: true });
const press = (name: string, on = page) => on.getByRole("button", { name, exact: true }).click();
const follow = (name: string, on = page) => on.getByRole("link", { name, exact: true }).first().click();
const changes = (on = page) => on.getByRole("list", { name: "Changes in your draft" }).getByRole("listitem");

/** Counts which hosts answer the client's requests. A failed request counts as "failed". */
async function answers(port: number, requests: number): Promise<Record<string, number>> {
  const script = readFileSync(join(import.meta.dirname, "../src/client/spread.mjs")).toString("base64");
  const line = `echo ${script} | base64 -d | /run/lab/node --input-type=module - ${requests} 10.77.0.100 ${port}`;
  const { byHost, failed } = JSON.parse(await run("client", line)) as {
    byHost: Record<string, number>;
    failed: number;
  };
  return failed === 0 ? byHost : { ...byHost, failed };
}

const servers = async (port: number) => Object.keys(await answers(port, 100)).sort();

async function expectToFitAPhone(): Promise<void> {
  await page.setViewportSize({ width: 390, height: 844 });
  await expect
    .poll(() => page.evaluate("document.documentElement.scrollWidth - innerWidth"))
    .toBeLessThanOrEqual(0);
  await page.setViewportSize({ width: 1440, height: 900 });
}

async function addToDraft(): Promise<void> {
  await expect(page.getByRole("button", { name: "Add to draft" })).toBeVisible();
  await expectToFitAPhone();
  await press("Add to draft");
}

async function apply(on = page): Promise<void> {
  const previous = on.url();
  await on.getByRole("button", { name: /^Apply to/ }).click(slow);
  await expect(on).not.toHaveURL(previous);
  await expectDeployed(on);
}

async function expectDeployed(on = page): Promise<void> {
  await expect(on.getByRole("button", { name: "Undo this deployment" })).toBeVisible(slow);
  await expect(on.locator("main header").first().getByText("Applied", { exact: true })).toBeVisible();
}

async function setWeight(host: string, weight: number, on = page): Promise<void> {
  await on.goto("/services/wlbs?cluster=web&view=rules&rule=http");
  await follow("Change weights", on);
  await field(`Weight of ${host}`, on).fill(String(weight));
  await (on === page ? addToDraft() : press("Add to draft", on));
  await expect(changes(on).last()).toContainText("weights");
}

test.beforeAll(async ({ browser }) => {
  test.setTimeout(420_000);
  baseURL = await startOwnLab();
  page = await (await browser.newContext({ baseURL })).newPage();
  page.on("pageerror", (error) => problems.push(error.message));
});

test.afterEach(() => {
  expect(problems).toEqual([]);
});

test.afterAll(async () => {
  test.setTimeout(180_000);
  await stopOwnLab();
});

test("an empty console leads to enrolling all machines with one token", async () => {
  await createAdmin(page);
  await expect(page.getByRole("heading", { name: "Set up your fleet" })).toBeVisible();
  await expectToFitAPhone();
  await follow("Enroll machines");
  await page.getByText("Several machines").click();
  await field("Number of machines").fill(String(machines.length));
  await press("Create token");
  const command = await field("Install command").innerText();
  const token = await field("Enrollment token").innerText();
  // The machines' shells are root already, and have no terminal to paste the token into.
  const install = command.replace("sudo", "BULKHEAD_TOKEN_FILE=/run/token");
  for (const machine of machines)
    await run(machine, `umask 077; echo ${token} > /run/token; umask 022; ${install}`);
  await press("Done");
  await follow("Overview");
  await expect(page.getByText("6 machines enrolled")).toBeVisible();
});

test("a cluster needs only machines, a virtual IP and ports", async () => {
  await follow("Services");
  await follow("New cluster");
  await field("Name").fill("web");
  for (const host of hosts) await field(host).check();
  await field("Virtual IP").fill("10.77.0.11");
  await field("Ports").fill("80");
  await field("Affinity").selectOption("none");
  await field("Probe").selectOption("http");
  await field("Path").fill("/healthz");
  await press("Add to draft");
  await expect(page.getByText("10.77.0.11 is already an address of db-1.")).toBeVisible();
  await field("Virtual IP").fill("10.77.0.100");
  await addToDraft();
  await expect(page.getByRole("group", { name: "Cluster web" })).toContainText("ID 3, 10.77.0.3/24");
});

test("a new pair continues with its first group", async () => {
  await follow("New pair");
  await field("Name").fill("data");
  const host = field("First node").getByRole("option", { name: /^web-1/ });
  await expect(host).toHaveText(/host of cluster web.*both tiers/);
  await expect(host).toHaveJSProperty("disabled", true);
  await field("First node").selectOption("db-1");
  await field("Second node").selectOption("db-2");
  await field("Witness").selectOption("witness-1");
  await press("Add 10.77.0.0/24 (eth0)");
  await press("Add 10.78.0.0/24 (hb0)");
  await field("Fence agent").fill("fence_bulkhead_lab");
  for (const node of ["db-1", "db-2"]) await field(`Parameters for ${node}`).fill(`plug=${node}`);
  await addToDraft();

  await expect(page.getByRole("heading", { name: "New group in data" })).toBeVisible();
  await field("Name").fill("sql");
  await field("Address").fill("10.77.0.50");
  await field("Device").fill("/dev/disk/by-id/bulkhead-lab-sql");
  await field("Mount point").fill("/srv/sql");
  await field("Service").selectOption("PostgreSQL");
  await field("Data directory").fill("/srv/sql/data");
  // With several versions installed, the pair must use the one that initialized the lab's disk.
  await page.getByText("More service settings").click();
  await field("Program directory (optional)").fill(
    await run("db-1", "ls -dv /usr/lib/postgresql/*/bin | tail -1"),
  );
  await addToDraft();
  await expect(changes()).toHaveText(["Add cluster web", "Add pair data", "Add group sql to data"]);
  const diff = page.getByRole("region", { name: "Diff against the deployed fleet file" });
  for (const line of ["mode: direct", "heartbeatTransport: unicast", "timing: virtual"])
    await expect(diff).toContainText(line);
  // The heartbeat for virtual machines is the default, which the file omits.
  await expect(diff).not.toContainText("heartbeat: ");
});

test("after plan and apply, both services are up and a client gets a page from the database", async () => {
  await press("Plan");
  await expect(page.locator("main")).toContainText("Ready to apply: ", slow);
  await expectToFitAPhone();
  await apply();
  await expect(page.getByRole("region", { name: "Your draft" })).toHaveCount(0);
  await follow("Overview");
  for (const service of ["web/http", "data/sql"])
    await expect(serviceRow(page, service)).toContainText("Up", slow);
  await expect.poll(() => servers(80), slow).toEqual(hosts);
  // The page counts visits in PostgreSQL, and is a 503 without it.
  const status = "curl -s -m 30 -o /dev/null -w '%{http_code}' http://10.77.0.100/ || true";
  await expect.poll(() => run("client", status), slow).toBe("200");
  expect(await run("db-1", "grep -w token /etc/corosync/corosync.conf")).toContain("token: 5000");
});

test("a new port rule spreads the clients that only the default host served", async () => {
  expect(await servers(8081)).toEqual(["web-1"]);
  await page.goto("/services/wlbs?cluster=web&view=rules");
  await follow("Add port rule");
  await field("Name").fill("admin");
  await field("Ports").fill("8081");
  await field("Affinity").selectOption("none");
  await addToDraft();
  await press("Plan");
  await apply();
  await expect.poll(() => servers(8081), slow).toEqual(hosts);
});

test("a weight moves clients, and undoing the deployment brings them back", async () => {
  await setWeight("web-1", 0);
  await press("Plan");
  await apply();
  await expect.poll(() => servers(80), slow).toEqual(["web-2", "web-3"]);
  await press("Undo this deployment");
  await apply();
  await expect.poll(() => servers(80), slow).toEqual(hosts);
});

test("two admins have their own drafts, and a conflict between them is named and resolved", async ({
  browser,
}) => {
  await setWeight("web-2", 10);
  await setWeight("web-3", 70);
  const bob = await (
    await browser.newContext({ baseURL, storageState: await page.context().storageState() })
  ).newPage();
  await signInAsSecondAdmin(bob);
  await bob.goto("/changes?draft");
  await expect(bob.getByText("as deployed")).toBeVisible();
  await expect(bob.getByRole("region", { name: "Your draft" })).toHaveCount(0);
  await setWeight("web-1", 20, bob);
  await setWeight("web-2", 30, bob);
  await press("Plan", bob);
  await apply(bob);
  await bob.context().close();

  const others = page.getByRole("region", { name: "Changes by others" });
  await expect(others).toContainText("Bob Builder deployed since you started", slow);
  await expect(others.getByRole("list", { name: "Conflicts" })).toHaveText(
    "wlbs.web.rules.http.weights.web-2Deployed:30Yours:10",
  );
  await expect(page.getByRole("button", { name: "Plan", exact: true })).toHaveAttribute(
    "aria-disabled",
    "true",
  );
  await expectToFitAPhone();
  await press("Keep the deployed values");
  await press("Plan");
  await apply();
  await page.goto("/changes?draft");
  await expect(
    page.getByText("web-1 has weight 20, web-2 has weight 30 and web-3 has weight 70"),
  ).toBeVisible();
});

/** Creates another administrator and signs in as them, in a browser that already holds the first one's draft. */
async function signInAsSecondAdmin(bob: Page): Promise<void> {
  await bob.goto("/settings?page=users");
  await field("Email address to invite", bob).fill("bob@example.org");
  await field("Role", bob).first().selectOption("admin");
  await press("Invite", bob);
  const link = await bob.getByText("/setup?token=").innerText();
  await bob.goto("about:blank");
  await bob.context().clearCookies();
  await bob.goto(`/setup${new URL(link).search}`);
  await bob.getByLabel("Name").fill("Bob Builder");
  await bob.getByLabel("Password").fill(account.password);
  await press("Create account", bob);
  await expect(bob.getByRole("heading", { name: "Overview" })).toBeVisible();
}

test("a host is drained, removed and added again", async () => {
  await page.goto("/services/wlbs?cluster=web");
  await press("Actions for web-3");
  await page.getByRole("menuitem", { name: "Remove host" }).click();
  await press("Drain web-3 first");
  await press("Drain and stop host");
  await page.getByRole("dialog").getByRole("button", { name: "Close" }).last().click();
  await expect(page.getByText("web-3 is stopped")).toBeVisible(slow);
  await addToDraft();
  await expect(changes()).toHaveText(["Remove host web-3 from web, and from its port rules: http"]);
  await press("Plan");
  await page.getByRole("button", { name: /^Apply to/ }).click(slow);
  await press("Apply and remove");
  await expectDeployed();
  expect(await servers(80)).toEqual(["web-1", "web-2"]);

  await page.goto("/services/wlbs?cluster=web");
  await follow("Add host");
  await field("Machine").selectOption("web-3");
  await expect(field("Dedicated IP")).toHaveValue("10.77.0.3/24");
  await addToDraft();
  await follow("Add virtual IP");
  await field("Virtual IP").fill("10.77.0.101");
  await addToDraft();
  await press("Plan");
  await apply();
  await expect.poll(() => servers(80), slow).toEqual(hosts);
  expect(hosts).toContain(await run("client", "curl -s -m 30 http://10.77.0.101/whoami"));
});
