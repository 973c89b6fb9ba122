/** Five bare machines become a protected site, without YAML and without a form that is longer than a laptop's screen. */

import { expect, type Page, test } from "@playwright/test";
import { bareSystem } from "../src/machines/bare-system.ts";
import { createAdmin, powerOff, run, startOwnLab, stopOwnLab } from "./own-lab.ts";
import { serviceRow } from "./rows.ts";

test.describe.configure({ mode: "serial", timeout: 420_000 });
test.use({ actionTimeout: 30_000 });

const slow = { timeout: 120_000 };
const pair = ["db-1", "db-2"];
let page: Page;

const field = (label: string) => page.getByLabel(label, { exact: true });
const button = (name: string) => page.getByRole("button", { name, exact: true });
const follow = (name: string) => page.getByRole("link", { name, exact: true }).first().click();

async function submit(name: string): Promise<void> {
  await expect(page.locator("form").last()).toBeInViewport({ ratio: 1 });
  await button(name).click();
}

async function applyAndExpectUp(...services: string[]): Promise<void> {
  await page.getByRole("button", { name: /^Apply to/ }).click();
  await expect(page.locator("main header").first().getByText("Applied", { exact: true })).toBeVisible(slow);
  await follow("Overview");
  for (const service of services) await expect(serviceRow(page, service)).toContainText("Up", slow);
}

/** Two simulated BMCs on the client's machine, which report their node as on. */
const boards = `apt-get install --no-install-recommends openipmi || true; cd /tmp
echo 'echo power:1' >power
printf 'mc_setbmc 0x20\\nmc_add 0x20 0 no-device-sdrs 0x23 9 8 0x9f 0x1291 0xf02\\nmc_enable 0x20\\n' >commands
for n in 1 2; do
cat >$n.conf <<END
name "db-$n"
set_working_mc 0x20
startlan 1
  addr 10.77.0.21$n 623
  priv_limit admin
  allowed_auths_admin md5
  guid a123456789abcdefa123456789abcdef
endlan
chassis_control "sh /tmp/power"
user 2 true "admin" "open-sesame" admin 10 md5
END
systemd-run --same-dir ipmi_sim -c $n.conf -f commands -s . -n
done`;

test.beforeAll(async ({ browser }) => {
  test.setTimeout(420_000);
  const baseURL = await startOwnLab("--system", await bareSystem("trixie"));
  page = await (await browser.newContext({ baseURL, viewport: { width: 1366, height: 720 } })).newPage();
  await createAdmin(page);
});
test.afterAll(stopOwnLab);

test("one command prepares and enrolls each machine", async () => {
  await follow("Enroll machines");
  for (const [role, machines] of Object.entries({
    front: ["web-1", "web-2"],
    postgresql: pair,
    witness: ["witness-1"],
  })) {
    await page.getByText("Several machines").click();
    await field("Number of machines").fill(String(machines.length));
    await field("Role").selectOption(role);
    await submit("Create token");
    const install = (await field("Install command").innerText()).replace(
      "sudo",
      "BULKHEAD_TOKEN_FILE=/run/token",
    );
    const token = await field("Enrollment token").innerText();
    await Promise.all(
      machines.map((machine) => run(machine, `echo ${token} >/run/token; ${install} -s -- --yes`)),
    );
    await button(role === "witness" ? "Done" : "Enroll another").click();
  }
});

test("two addresses make a website and a replicated database", async () => {
  await follow("New service");
  await field("Which address?").fill("10.77.0.201");
  await submit("Show the plan");
  await expect(page.getByText("10.77.0.201 is taken")).toBeVisible();
  await field("Which address?").fill("10.77.0.100");
  await submit("Show the plan");
  await follow("New service");
  await expect(field("web-1")).toBeDisabled();
  await field("Which address?").fill("10.77.0.51");
  await submit("Show the plan");
  await applyAndExpectUp("web/http", "data/sql");
  expect(await run("client", "curl -fsS http://10.77.0.100/")).toContain("nginx");
  expect(await run("db-2", "pg_isready -h 10.77.0.51")).toContain("accepting connections");
});

test("another service asks for fencing, and tests the device", async () => {
  await run("client", boards);
  await follow("New service");
  await field("What is it?").selectOption("Another service");
  await field("Which systemd unit?").fill("nginx");
  await field("The service stores no data on the machine's disk").check();
  for (const node of pair) await field(node).check();
  await field("Which address?").fill("10.77.0.52");
  await submit("Next");
  for (const number of [1, 2]) await field(`BMC address of db-${number}`).fill(`10.77.0.21${number}`);
  await field("User").fill("admin");
  await field("Password").fill("wrong");
  await submit("Test");
  const result = page.getByRole("form").getByRole("status");
  await expect(result).toContainText("fence_ipmilan is not installed");
  const [install] = /apt-get .*/.exec(await result.innerText()) ?? [];
  await Promise.all(pair.map((node) => run(node, `systemctl disable --now nginx; ${install}`)));
  await submit("Test");
  await expect(result).toContainText(/db-1 cannot check the power of db-2\. (?!fence_ipmilan is not)/, slow);
  await field("Password").fill("open-sesame");
  await submit("Test");
  await expect(result).toContainText(/db-1 can check.*db-2 can check/, slow);
  await submit("Show the plan");
  await applyAndExpectUp("data/nginx");
  expect(await run("client", "curl -fsS http://10.77.0.52/")).toContain("nginx");
});

test("a third web server joins from its page, which the search finds", async () => {
  await page.goto("/machines?enrol");
  await page.getByRole("dialog").getByLabel(/name/i).first().fill("web-3");
  await field("Role").selectOption("front");
  await submit("Create token");
  const install = (await field("Install command").innerText()).replace(
    "sudo",
    "BULKHEAD_TOKEN_FILE=/run/token",
  );
  const token = await field("Enrollment token").innerText();
  expect(await run("web-3", `echo ${token} >/run/token; ${install} -s -- --yes`)).toMatch(
    /Next: .*nodes add web-3/,
  );
  await page.goto("/machines?node=web-3");
  await expect(page.getByText("Prepared as a front host")).toBeVisible();
  await page.keyboard.press("Control+k");
  await page.getByPlaceholder("Find a page").fill("add");
  await expect(page.getByRole("option").first()).toContainText("Add web-3 to web");
  await page.keyboard.press("Escape");
  await follow("Add to web");
  await expect(button("Show the plan")).toBeVisible(slow);
  await button("Show the plan").click();
  await applyAndExpectUp("web/http");
  expect(await run("web-3", "bulkhead-agent status")).toContain("wlbs (web)");
});

test("a dead witness's problem offers its replacement", async () => {
  await powerOff("witness-1");
  await expect(button("Replace witness-1")).toBeVisible(slow);
  await button("Replace witness-1").click();
  await button("Create token").click();
  await expect(field("Enrollment token")).toContainText(/\.witness$/);
});
