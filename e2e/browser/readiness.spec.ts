/** Finds a hidden defect on the Readiness page, accepts it, withdraws that, and sees it go after the repair. */
import { expect, test } from "@playwright/test";
import { resetLab } from "../src/reset.ts";
import { outputOf, tiers } from "../src/system.ts";
import { hasLab, inLab, signIn } from "./session.ts";

test.skip(!hasLab || !tiers.includes("back"), "needs a lab with systemd");
test.beforeAll(resetLab);

const setAgent = (verb: string) => outputOf("web-2", ["systemctl", verb, "--no-reload", "bulkhead-agent"]);
test.afterAll(() => setAgent("enable"));

test("a risk is listed with its fix, and can be accepted with a reason", inLab, async ({ browser }) => {
  const problems: string[] = [];
  const page = await signIn(browser, problems);
  const rowIn = (name: string) =>
    page
      .getByRole("list", { name })
      .locator(":scope > li")
      .filter({ hasText: "bulkhead-agent.service does not start" });
  await page.goto("/readiness?name=web");
  await expect(page.getByRole("list", { name: "Warnings" })).toContainText("web/admin has no probe.");
  await setAgent("disable");
  await page.getByRole("button", { name: "Check again" }).click();
  await rowIn("Serious").locator("summary", { hasText: "web-2" }).click();
  await expect(rowIn("Serious")).toContainText("On web-2, run: systemctl enable bulkhead-agent.service");
  await expect(page.getByText("Not ready", { exact: true })).toBeVisible();

  const reason = "<b>Retired</b> on Friday";
  await rowIn("Serious").getByRole("button", { name: "Accept risk" }).click();
  await page.getByRole("dialog").getByLabel("Reason", { exact: true }).fill(reason);
  await page.keyboard.press("Enter");
  await expect(rowIn("Accepted")).toContainText(reason);
  await expect(page.getByText("Ready", { exact: true })).toBeVisible();

  await rowIn("Accepted").getByRole("button", { name: "Withdraw acceptance" }).click();
  await expect(rowIn("Serious")).toBeVisible();
  await setAgent("enable");
  await page.getByRole("button", { name: "Check again" }).click();
  await expect(rowIn("Serious")).toHaveCount(0);
  await expect(page.getByRole("list", { name: "Passed" })).toContainText("Required programs start at boot.");
  expect(problems).toEqual([]);
  await page.context().close();
});
