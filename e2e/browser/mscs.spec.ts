/**
 * Operates an MSCS pair in the running lab through the console: moving and stopping groups, pausing a node,
 * what-if, validation and a form. What the page shows is compared with the pair's actual state.
 */
import { expect, type Locator, type Page, test } from "@playwright/test";
import { resetLab } from "../src/reset.ts";
import { query } from "../src/system.ts";
import { hasLab, inLab, signIn } from "./session.ts";

// A generous timeout, so that a busy machine doesn't cause failures.
test.describe.configure({ mode: "serial", timeout: 300_000 });
test.skip(!hasLab, "needs the lab");
test.beforeAll(resetLab);

const operationMs = 120_000;
let page: Page;
const problems: string[] = [];

const open = (view: string) => page.goto(`/services/mscs?cluster=data&view=${view}`);
const card = (group: string) => page.getByRole("article", { name: `Group data/${group}` });
const nodeCard = (node: string) => page.getByRole("article", { name: `Node ${node}` });
const dialog = () => page.getByRole("dialog");
const ownerText = (group: string, owner: string): Locator =>
  card(group).getByText(new RegExp(`^Running on ${owner}`));

interface Snapshot {
  services: { hasPgbouncer?: true }[];
  mscs: { name: string; view: { groups: { name: string; owner: string | null; state: string }[] } | null }[];
}

/** Returns the group's state as reported by the pair. */
async function reportedGroup(group: string): Promise<{ owner: string | null; state: string } | undefined> {
  const { mscs } = await query<Snapshot>("fleet.snapshot");
  return mscs.find(({ name }) => name === "data")?.view?.groups.find(({ name }) => name === group);
}

/** Submits the open dialog, waits for the operation to succeed, and closes the dialog. */
async function submitAndWait(button: string): Promise<void> {
  await dialog().getByRole("button", { name: button, exact: true }).click();
  await expect(dialog().getByRole("status")).toContainText(/Done in/, { timeout: operationMs });
  // The description said where the group ran before the command.
  await expect(dialog()).toHaveAccessibleDescription("");
  await dialog().getByRole("button", { name: "Close" }).last().click();
  await expect(dialog()).toHaveCount(0);
}

async function choose(menu: string, item: string): Promise<void> {
  await page.getByRole("button", { name: menu, exact: true }).click();
  await page.getByRole("menuitem", { name: item }).click();
}

test.beforeAll(async ({ browser }) => {
  page = await signIn(browser, problems);
});

test.afterEach(() => {
  expect(problems).toEqual([]);
});

test.afterAll(async () => {
  await page.context().close();
});

test(
  "moving a group shows a prediction and progress, and the group ends up where the page says",
  inLab,
  async () => {
    await open("groups");
    await expect(card("sql").getByText(/Running on db-[12]/)).toBeVisible({ timeout: operationMs });
    const from = (await reportedGroup("sql"))?.owner;
    const to = from === "db-1" ? "db-2" : "db-1";
    await card("sql")
      .getByRole("button", { name: `Move group to ${to}` })
      .click();
    const { services } = await query<Snapshot>("fleet.snapshot");
    await expect(dialog()).toContainText(
      services.some(({ hasPgbouncer }) => hasPgbouncer)
        ? "Clients that connect to 10.77.0.50 directly must reconnect"
        : "Clients of 10.77.0.50 are disconnected",
    );
    await expect(dialog().getByRole("region", { name: "Expected effect" })).toContainText("data/sql");
    await expect(dialog()).toContainText(`bulkhead mscs move data:sql --to ${to}`);
    await submitAndWait("Move group");
    await expect(ownerText("sql", to)).toBeVisible();
    expect(await reportedGroup("sql")).toMatchObject({ owner: to, state: "online" });
  },
);

test("the history lists the move and its steps", inLab, async () => {
  await open("history");
  const table = page.getByRole("table", { name: "Failovers of data" });
  const row = table.getByRole("row").filter({ hasText: "sql" }).filter({ hasText: "Move" }).first();
  await expect(row).toContainText(/data\/sql moved from db-[12] to db-[12]\..*Online/);
  await row.getByRole("button", { name: /Show steps/ }).click();
  await expect(page.getByRole("article", { name: "Failover of data/sql" })).toContainText(
    /down for [0-9.]+ s/,
  );
});

test("a group is taken offline and brought online again", async () => {
  await open("groups");
  await choose("Actions for data/queue", "Take offline");
  await expect(dialog()).toContainText("10.77.0.51 will be unavailable");
  await submitAndWait("Take offline");
  await expect(card("queue").getByText("Off", { exact: true })).toBeVisible();
  await expect(card("queue").getByText("Not running.")).toBeVisible();
  expect((await reportedGroup("queue"))?.state).toBe("offline");
  await card("queue").getByRole("button", { name: "Bring online" }).first().click();
  await submitAndWait("Bring online");
  await expect(card("queue").getByText(/Running on db-[12]/)).toBeVisible();
});

test("a group cannot move to a paused node, and the button explains why", async () => {
  await open("groups");
  const owner = (await reportedGroup("sql"))?.owner;
  const other = owner === "db-1" ? "db-2" : "db-1";
  await open("nodes");
  await choose(`Actions for node ${other}`, "Pause, keep groups");
  await submitAndWait("Pause, keep groups");
  await expect(nodeCard(other)).toContainText(/In maintenance.*Paused/);
  await open("groups");
  const move = card("sql").getByRole("button", { name: `Move group to ${other}` });
  await expect(move).toHaveAttribute("aria-disabled", "true");
  await expect(card("sql")).toContainText(`${other} is paused`);
  await open("nodes");
  await nodeCard(other).getByRole("button", { name: "Resume" }).click();
  await submitAndWait("Resume");
  await expect(nodeCard(other)).toContainText("Up");
});

test("what-if predicts that the group moves when its node fails", async () => {
  await page.goto("/readiness/what-if?cluster=data");
  const owner = (await reportedGroup("sql"))?.owner ?? "db-1";
  await page.getByLabel("Node", { exact: true }).selectOption(owner);
  const answer = page.getByRole("region", { name: "Prediction" });
  await expect(answer).toContainText(`${owner} fails: expected result`);
  const row = page.getByRole("table", { name: "Outcome by group" }).getByRole("row", { name: /^data\/sql/ });
  await expect(row).toContainText("Moves");
});

test("quorum is shown as three votes, with the fence devices", async () => {
  await open("quorum");
  await expect(page.getByRole("list", { name: "Votes" }).getByRole("listitem")).toHaveCount(3);
  await expect(page.getByText("3 of 3 votes. Quorum requires two")).toBeVisible({ timeout: operationMs });
  await expect(page.getByRole("table", { name: "Fence devices of data" }).getByRole("row")).not.toHaveCount(
    1,
  );
});

test("the pair can be validated and the report downloaded", async () => {
  await open("validation");
  await page.getByRole("button", { name: "Run validation" }).first().click();
  const report = page.getByRole("article", { name: "Validation report of data" });
  await expect(report).toBeVisible({ timeout: operationMs });
  for (const part of ["Inventory", "Network", "Configuration"])
    await expect(report.getByRole("region", { name: part })).toBeVisible();
  for (const kind of ["HTML", "JSON"]) {
    const href = await report.getByRole("link", { name: kind }).getAttribute("href");
    const answer = await page.request.get(href ?? "");
    expect(answer.status(), `${kind} report`).toBe(200);
  }
});

test("a form changes only its own value in the fleet file, and the result can be planned", async () => {
  await page.goto("/services/mscs/edit?what=group&cluster=data&group=sql");
  await page.getByLabel("Priority").selectOption("high");
  await page.getByRole("button", { name: "Add to draft" }).click();
  const difference = page.getByRole("region", { name: "Diff against the deployed fleet file" });
  await expect(difference).toContainText("priority: high");
  await expect(difference).toContainText("1 line added, 0 lines removed");
  await page.getByRole("button", { name: "Plan", exact: true }).click();
  await expect(page.locator("main")).toContainText(/Ready to apply: /);
  await page.getByRole("button", { name: "Discard changes" }).click();
  await expect(difference).toHaveCount(0);
});

test("every tab of the pair fits on a phone", async () => {
  await page.setViewportSize({ width: 390, height: 844 });
  const views = ["groups", "nodes", "networks", "quorum", "history", "setup", "validation"];
  for (const path of [
    ...views.map((view) => `/services/mscs?cluster=data&view=${view}`),
    "/readiness/what-if",
    "/services/mscs/adopt",
    "/services/mscs/edit?what=pair",
    "/services/mscs/edit?what=resource&cluster=data&group=sql",
  ]) {
    await page.goto(path);
    await expect(page.getByRole("heading").first()).toBeVisible();
    const overflow = await page.evaluate("document.documentElement.scrollWidth - innerWidth");
    expect(overflow, `${path} is wider than the screen`).toBeLessThanOrEqual(0);
  }
});
