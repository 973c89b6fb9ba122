/** Previews, schedules and cancels a drill from the Readiness page. */
import { readFileSync } from "node:fs";
import { expect, test } from "@playwright/test";
import { resetLab } from "../src/reset.ts";
import { tiers } from "../src/system.ts";
import { hasLab, signIn } from "./session.ts";

test.skip(!hasLab || !tiers.includes("back"), "needs the whole lab");
test.beforeAll(resetLab);

test("a drill is previewed with its risks, scheduled, canceled and exported", async ({ browser }) => {
  const problems: string[] = [];
  const page = await signIn(browser, problems);
  await page.goto("/readiness?name=web");
  await page.getByRole("button", { name: "Run a drill" }).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByLabel(/^Hard/).check();
  await dialog.getByLabel(/^Start/).fill(new Date(Date.now() + 2 * 86_400_000).toISOString().slice(0, 16));
  await dialog.getByLabel("Reason (optional)").fill("<b>Audit</b>");
  await dialog.getByRole("button", { name: "Show steps" }).click();
  await expect(dialog.getByRole("list", { name: "Steps in order" })).toContainText(
    "web-1: Crash while serving",
  );
  await expect(dialog).toContainText("the drill resets the serving node");
  await dialog.getByRole("button", { name: "Schedule hard drill" }).click();

  await expect(page.getByText("Scheduled", { exact: true })).toBeVisible();
  await expect(page.getByRole("main")).toContainText("<b>Audit</b>");
  await page.getByRole("button", { name: "Cancel drill" }).click();
  await dialog.getByRole("button", { name: "Cancel drill" }).click();
  const download = page.waitForEvent("download");
  await page.getByRole("link", { name: "JSON" }).click();
  const report = JSON.parse(readFileSync(await (await download).path(), "utf8")) as unknown;
  expect(report).toMatchObject({ verdict: "incomplete", isHard: true, services: [] });
  await page.getByRole("main").getByRole("link", { name: "Changes" }).click();
  await expect(page.getByRole("table", { name: "Changes" })).toContainText(
    /drillCanceled.*deploymentApplied/,
  );
  expect(problems).toEqual([]);
  await page.context().close();
});
