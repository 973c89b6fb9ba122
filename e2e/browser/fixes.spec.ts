/** The buttons of fixes: in a race between two admins, for limited roles, in a refusal, and after a stopped deployment. */
import { type Browser, expect, type Page, test } from "@playwright/test";
import { groupOwner } from "../src/fleet.ts";
import { resetLab } from "../src/reset.ts";
import { bulkhead, mutate, query, tiers, until } from "../src/system.ts";
import { hasLab, signIn, watch } from "./session.ts";

test.skip(!hasLab, "needs a lab");

test.beforeEach(resetLab);

test("a fix's dialog outlives its problem, and refuses once another admin has fixed it", async ({
  browser,
}) => {
  const problems: string[] = [];
  const [first, second] = [await signIn(browser, problems), await signIn(browser, problems)];
  expect(await bulkhead("wlbs", "stop", "web:web-2")).toMatchObject({ code: 0 });
  await first.goto("/services/wlbs?cluster=web");
  await second.goto("/machines?node=web-2");
  for (const page of [first, second]) {
    const notices = page.getByRole("region", { name: "Problems" });
    await expect(notices).toContainText("web-2 is stopped");
    await expect(notices).not.toContainText("bulkhead");
    await notices.getByRole("button", { name: "Start web-2" }).click();
    await expect(page.getByRole("dialog")).toContainText("bulkhead wlbs start web:web-2");
  }
  const sent: string[] = [];
  first.on("request", (request) => request.url().includes("wlbs.command") && sent.push(request.url()));
  await first.getByRole("dialog").getByRole("button", { name: "Start host" }).dblclick();
  const late = second.getByRole("dialog");
  await expect(late).toContainText("This fix no longer applies");
  await expect(late.getByRole("button", { name: "Start host" })).toHaveAttribute("aria-disabled", "true");
  await expect(first.getByText("web-2 is stopped")).toHaveCount(0);
  await expect(first.getByRole("dialog")).toContainText("ok 1000");
  await first.getByRole("dialog").getByRole("button", { name: "Close" }).last().click();
  await expect(first.getByRole("list", { name: "State summary" })).toContainText("all hosts");
  // The two calls of a double click would be batched into one request.
  expect(sent.join().match(/wlbs\.command/g)).toHaveLength(1);
  expect(problems).toEqual([]);
  for (const page of [first, second]) await page.context().close();
});

/** A request that the role may not send would be logged as an error. */
async function join(
  browser: Browser,
  problems: string[],
  grant: { role: string; clusters?: string[] },
): Promise<Page> {
  const { url } = await mutate<{ url: string }>("people.invite", {
    email: `${grant.role}@fixes.example.org`,
    ...grant,
  });
  const page = await (await browser.newContext()).newPage();
  watch(page, problems);
  await page.goto(url);
  await page.getByLabel("Name").fill(grant.role);
  await page.getByLabel("Password").fill("only as far as allowed");
  await page.getByRole("button", { name: "Create account" }).click();
  await expect(page.getByRole("heading", { name: "Overview" })).toBeVisible();
  return page;
}

const button = (page: Page, name: string) => page.getByRole("button", { name, exact: true });

test("a viewer has no control that would be refused", async ({ browser }) => {
  const problems: string[] = [];
  const page = await join(browser, problems, { role: "viewer" });
  const expectDenied = (name: string) =>
    expect(button(page, name)).toHaveAttribute("title", /^Your role is viewer/);
  expect(await bulkhead("wlbs", "stop", "web:web-2")).toMatchObject({ code: 0 });
  await page.goto("/machines?node=web-2");
  await expectDenied("Start web-2");
  await button(page, "Actions for web-2").click();
  await expect(page.getByRole("menuitem", { name: "Silence alerts" })).toBeDisabled();
  await expect(page.getByRole("menuitem", { disabled: false })).toHaveCount(0);
  await page.goto("/machines?node=web-1");
  await expectDenied("Take out of service");
  await page.goto("/machines?node=web-1&maintain");
  await expectDenied("Show plan");
  await page.goto("/incidents?work=web");
  await expect(page.getByRole("dialog").getByRole("button", { name: "Silence alerts" })).toBeDisabled();
  await page.goto("/settings?page=secrets");
  await expect(page.locator("section", { hasText: /^Secrets/ })).toContainText("Your role is viewer");
  await expect(button(page, "Add secret")).toHaveCount(0);
  expect(problems).toEqual([]);
  await page.context().close();
});

test("the admin of one cluster can use its controls, but no fleet-wide one", async ({ browser }) => {
  const problems: string[] = [];
  const page = await join(browser, problems, { role: "admin", clusters: ["web"] });
  const dialog = page.getByRole("dialog");
  await page.goto("/machines?node=web-1&maintain");
  await button(page, "Show plan").click();
  await expect(dialog.getByRole("button", { name: "Take out of service" })).toBeEnabled();
  expect(await bulkhead("wlbs", "stop", "web:web-2")).toMatchObject({ code: 0 });
  await page.goto("/machines?node=web-2");
  await button(page, "Start web-2").click();
  await dialog.getByRole("button", { name: "Start host" }).click();
  await expect(dialog).toContainText("ok 1000");
  await page.goto("/incidents?work=web");
  await expect(dialog.getByLabel("Applies to").locator("option")).toHaveText([
    "web",
    "web-1",
    "web-2",
    "web-3",
  ]);
  await dialog.getByLabel("Reason").fill("new switch");
  await dialog.getByRole("button", { name: "Silence alerts" }).click();
  await button(page, "End now").click();
  await expect(button(page, "End now")).toHaveCount(0);
  await page.goto("/settings?page=secrets");
  await button(page, "Add secret").click();
  await expect(dialog.getByLabel("Available to").locator("option")).toHaveText(["web"]);
  await page.goto("/services");
  await expect(page.getByRole("button", { name: /^Adopt/ })).toHaveAttribute("title", /fleet-wide role/);
  expect(problems).toEqual([]);
  await page.context().close();
});

test("a refusal has the button of the command that it recommends", async ({ browser }) => {
  test.skip(!tiers.includes("back"), "needs a pair");
  const problems: string[] = [];
  const page = await signIn(browser, problems);
  const node = await until("sql to have an owner", () => groupOwner("sql"));
  expect(await bulkhead("mscs", "pause", `data:${node}`)).toMatchObject({ code: 0 });
  await page.goto("/services/mscs?cluster=data");
  await expect(button(page, `Resume ${node}`)).toHaveCount(1);
  await page.goto(`/machines?node=${node}&maintain`);
  await button(page, "Show plan").click();
  const plan = page.getByRole("dialog", { name: `Take ${node} out of service` });
  await expect(plan.getByRole("article")).toContainText("Resume it first.");
  await plan.getByRole("button", { name: `Resume ${node}` }).click();
  const resume = page.getByRole("dialog", { name: `Resume ${node}` });
  await resume.getByRole("button", { name: "Resume", exact: true }).click();
  await expect(resume.getByRole("status")).toContainText("Done in");
  await resume.getByRole("button", { name: "Close" }).last().click();
  await expect(plan.getByRole("button", { name: "Back" })).toBeVisible();
  expect(problems).toEqual([]);
  await page.context().close();
});

test("a canceled deployment is retried and undone with buttons", async ({ browser }) => {
  test.setTimeout(180_000);
  const problems: string[] = [];
  const page = await signIn(browser, problems);
  const { yaml } = await query<{ yaml: string }>("intent.current");
  const plan = await mutate<{ id: string; hash: string }>("plans.create", {
    yaml: yaml.replace("affinity: none", "affinity: single"),
  });
  const { id } = await mutate<{ id: string }>("deployments.start", { planId: plan.id, hash: plan.hash });
  await mutate("deployments.cancel", { id });
  for (const [verb, apply] of [
    ["Retry", /^Retry deployment/],
    ["Undo", /^Apply to/],
  ] as const) {
    await page.goto(`/changes?id=${id}`);
    await expect(page.getByRole("main")).toContainText(
      "To finish, retry this deployment. To revert the change, undo",
    );
    await button(page, `${verb} this deployment`).click();
    await page.getByRole("button", { name: apply }).click();
    await expect(page.locator("main header").first()).toContainText("Applied", { timeout: 80_000 });
  }
  expect(problems).toEqual([]);
  await page.context().close();
});
