/**
 * Operates a WLBS cluster in the running lab through the console: host and rule commands, client lookup, a
 * pulled cable and key rotation. What the page shows is compared with the cluster's actual behavior.
 */
import { expect, type Locator, type Page, test } from "@playwright/test";
import { resetLab } from "../src/reset.ts";
import { inClient, lab, vip } from "../src/system.ts";
import { nodeRow } from "./rows.ts";
import { hasLab, inLab, signIn } from "./session.ts";

// A generous timeout, so that a busy machine doesn't cause failures.
test.describe.configure({ mode: "serial", timeout: 240_000 });
test.skip(!hasLab, "needs the lab");
test.beforeAll(resetLab);

let page: Page;
const problems: string[] = [];
const open = (view: string) => page.goto(`/services/wlbs?cluster=web&view=${view}`);
const hostRow = (node: string) => nodeRow(page.getByRole("table", { name: "Hosts of web" }), node);
const dialog = () => page.getByRole("dialog");

/** Checks the hosts' response and closes the dialog. */
async function expectResponse(code: string): Promise<void> {
  const responses = dialog().getByRole("list", { name: "Responses" });
  await expect(responses.getByRole("listitem").first()).toContainText(code);
  await dialog().getByRole("button", { name: "Close" }).last().click();
  await expect(dialog()).toHaveCount(0);
}

async function allConverged(): Promise<void> {
  await open("hosts");
  await expect(page.getByRole("list", { name: "State summary" })).toHaveText(
    /^\s*Serving\s*\(all hosts\)\s*$/,
  );
  await expect(page.getByRole("cell", { name: /^Converged/ })).toHaveCount(3);
}

test.beforeAll(async ({ browser }) => {
  page = await signIn(browser, problems);
  await allConverged();
});

test.afterEach(() => {
  expect(problems).toEqual([]);
});

test.afterAll(async () => {
  await page.context().close();
});

test("a host can be drained with a deadline and restarted using only the keyboard", inLab, async () => {
  await open("hosts");
  await page.getByRole("button", { name: "Actions for web-2" }).focus();
  await page.keyboard.press("Enter");
  await chooseByKeyboard("Drain and stop host");
  await expect(dialog()).toContainText("web-2 accepts no new connections");
  await expect(dialog()).toContainText("move to web-1 and web-3");
  await dialog().getByLabel("Close remaining connections").selectOption({ label: "after 30 s" });
  await expect(dialog()).toContainText("still open after 30 s are closed");
  await expect(dialog()).toContainText("bulkhead wlbs drainstop web:web-2 --deadline 30s");
  await dialog().getByRole("button", { name: "Drain and stop host" }).focus();
  await page.keyboard.press("Enter");
  await expectResponse("ok 1000");
  await expect(hostRow("web-2")).toContainText(/In maintenance.*Stopped/);
  await expect(hostRow("web-1")).toContainText("50.0 %");
  await page.getByRole("button", { name: "Actions for web-2" }).focus();
  await page.keyboard.press("Enter");
  await chooseByKeyboard("Start host");
  await dialog().getByRole("button", { name: "Start host" }).focus();
  await page.keyboard.press("Enter");
  await expectResponse("ok 1000");
  await allConverged();
});

/** Presses the up arrow, which wraps to the advanced items, until the item has focus. Then presses Enter. */
async function chooseByKeyboard(name: string): Promise<void> {
  const item: Locator = page.getByRole("menuitem", { name });
  await expect(item).toBeVisible();
  await expect(async () => {
    // On a busy machine, the previous key press may have only just taken effect.
    if ((await item.and(page.locator(":focus")).count()) === 0) await page.keyboard.press("ArrowUp");
    await expect(item).toBeFocused({ timeout: 200 });
  }).toPass({ intervals: [0] });
  await page.keyboard.press("Enter");
}

async function choose(menu: string, label: string): Promise<void> {
  await page.getByRole("button", { name: menu, exact: true }).click();
  await page.getByRole("menuitem", { name: label, exact: true }).click();
}

test("stopping all hosts warns about the outage and requires typing the name", async () => {
  await open("hosts");
  await page.getByRole("button", { name: "Actions for all hosts" }).click();
  await page.getByRole("menuitem", { name: "Stop all hosts", exact: true }).click();
  await expect(dialog()).toContainText(`${vip}`);
  await expect(dialog()).toContainText("will be unavailable until you start a host");
  const stop = dialog().getByRole("button", { name: "Stop all hosts", exact: true });
  await expect(stop).toHaveAttribute("aria-disabled", "true");
  await dialog().getByLabel("Type web to confirm").fill("web");
  await expect(stop).not.toHaveAttribute("aria-disabled", "true");
  await dialog().getByRole("button", { name: "Cancel" }).click();
});

test("a rule is disabled on one host, and its share moves", async () => {
  await open("rules");
  const detail = page.getByRole("table", { name: "web/http by host" });
  await page.getByRole("button", { name: "Actions for web/http on web-3" }).click();
  await page.getByRole("menuitem", { name: "Disable rule on this host" }).click();
  await expect(dialog()).toContainText("bulkhead wlbs disable web:web-3 all:80");
  await dialog().getByRole("button", { name: "Disable rule on web-3" }).click();
  await expectResponse("ok 1000");
  await expect(nodeRow(detail, "web-3")).toContainText("Disabled");
  await expect(nodeRow(detail, "web-1")).toContainText("50.0 %");
  await page.getByRole("button", { name: "Actions for web/http on web-3" }).click();
  await page.getByRole("menuitem", { name: "Enable rule on this host" }).click();
  await dialog().getByRole("button", { name: "Enable rule on web-3" }).click();
  await expectResponse("ok 1000");
  await expect(nodeRow(detail, "web-3")).toContainText("33.3 %");
});

test("client lookup agrees with the hosts and with a real connection", async () => {
  await open("ask");
  for (const port of ["41031", "41032"]) {
    await page.getByLabel("Client address and port").fill(`10.77.0.200:${port}`);
    await expect(page.getByText(/owned by web-[123]/)).toBeVisible();
    await page.getByRole("button", { name: "Query all hosts" }).click();
    const verdicts = page.getByRole("table", { name: "Host verdicts for web" });
    await expect(page.getByText(`--from 10.77.0.200:${port}`)).toBeVisible();
    await expect(verdicts.getByRole("row", { name: "Accepts" })).toHaveCount(1);
    const servingHost = await inClient<string>("ask.mjs", vip, "80", "10.77.0.200", port);
    await expect(nodeRow(verdicts, servingHost)).toContainText("Accepts");
    await expect(page.getByText(`owned by ${servingHost}`)).toBeVisible();
  }
});

test("hosts and rules can be queried from their menus", async () => {
  await open("hosts");
  await choose("Actions for web-2", "Current parameters (params)");
  await expect(dialog().getByLabel("Response from web-2", { exact: true }).first()).toContainText(vip);
  await expect(dialog()).toContainText("bulkhead wlbs params web:web-2");
  await dialog().getByRole("button", { name: "Close" }).last().click();
  await choose("Actions for all hosts", "State and members (query)");
  await expect(dialog().getByRole("region")).toHaveCount(3);
  await dialog().getByRole("button", { name: "Close" }).last().click();
  await open("rules");
  await choose("Actions for web/http on web-3", "Query this host (queryport)");
  await expect(dialog().getByLabel("Response from web-3", { exact: true }).first()).toContainText("http (");
  await dialog().getByRole("button", { name: "Close" }).last().click();
});

test("ip2mac shows the MACs for an address and rejects invalid input", async () => {
  await open("hosts");
  await choose("Actions for all hosts", "Cluster MACs of an address (ip2mac)");
  const macs = dialog().getByLabel(`Cluster MACs for ${vip}`);
  await expect(macs).toContainText("03:bf:0a:4d:00:64");
  await dialog().getByLabel("Address").fill("10.77.0");
  await expect(dialog()).toContainText("Enter an IP address");
  await dialog().getByLabel("Address").fill("fd77::100");
  await expect(dialog().getByLabel("Cluster MACs for fd77::100")).toContainText("requires an IPv4 address");
  await dialog().getByRole("button", { name: "Close" }).last().click();
});

test("a host reports whether it would accept a client, and why", async () => {
  await open("hosts");
  await choose("Actions for web-2", "Client lookup (filter)");
  await page.getByLabel("Client address and port").fill("10.77.0.200:41033");
  await page.getByRole("button", { name: "Query all hosts" }).click();
  const row = page.getByRole("table", { name: "Host verdicts for web" }).getByRole("row").nth(1);
  await expect(row).toContainText("web-2");
  // web-2 may still drain the bucket, because an earlier test has moved it.
  const [verdict = "no verdict"] =
    /Accepts|Drops new, keeps existing|Drops/.exec(await row.innerText()) ?? [];
  await expect(page.getByText(`web-2: ${verdict.toLowerCase()}`, { exact: true })).toBeVisible();
});

test("a host reloads its policy and keeps serving", async () => {
  await open("hosts");
  await choose("Actions for web-1", "Reload policy of host");
  await dialog().getByRole("button", { name: "Reload policy of host" }).click();
  await expectResponse("ok 1000");
  await allConverged();
});

test("a pulled cable appears as a problem and in the matrix, but is not a breach", async () => {
  await lab({ verb: "cut", node: "web-3" });
  await open("heartbeats");
  await expect(page.getByRole("region", { name: "Problems" })).toContainText("web-3");
  await expect(page.getByRole("list", { name: "Heartbeat problems" })).toContainText("web-3 is isolated");
  const grid = page.getByRole("grid");
  await expect(grid.getByLabel("web-1 receives no heartbeats from web-3")).toBeVisible();
  await expect(grid.getByLabel(/^web-1 receives heartbeats from web-2/)).toBeVisible();
  await page.goto("/");
  await expect(page.getByText("The wall is intact", { exact: false })).toBeVisible();
  await open("history");
  const history = page.getByRole("table", { name: "Convergences of web" });
  await expect(history.getByRole("row").filter({ hasText: "web-3 was lost" }).first()).toContainText(
    "− web-3",
  );
  await lab({ verb: "heal", node: "web-3" });
  await allConverged();
});

test("the heartbeat key is rotated without losing a host", async () => {
  await open("setup");
  await page.getByRole("button", { name: "Rotate heartbeat key" }).click();
  await dialog().getByRole("button", { name: "Rotate key" }).click();
  await expect(page.getByText(/All hosts use key \d+\. Rotated by Ada Admin/)).toBeVisible();
  await allConverged();
});

test("every tab fits on a phone", async () => {
  await page.setViewportSize({ width: 390, height: 844 });
  for (const view of ["hosts", "rules", "heartbeats", "history", "ask", "counters", "setup"]) {
    await open(view);
    await expect(page.getByRole("navigation", { name: "Views of web" })).toBeVisible();
    const overflow = await page.evaluate("document.documentElement.scrollWidth - innerWidth");
    expect(overflow, `${view} is wider than the screen`).toBeLessThanOrEqual(0);
  }
});
