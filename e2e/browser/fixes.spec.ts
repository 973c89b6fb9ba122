/** Two admins race for the button of one fix. */
import { expect, test } from "@playwright/test";
import { bulkhead } from "../src/system.ts";
import { hasLab, signIn } from "./session.ts";

test.skip(!hasLab, "needs a lab");

test.afterAll(() => bulkhead("wlbs", "start", "web:web-2"));

test("a fix's dialog outlives its problem, and refuses once another admin has fixed it", async ({
  browser,
}) => {
  const problems: string[] = [];
  const [first, second] = [await signIn(browser, problems), await signIn(browser, problems)];
  expect(await bulkhead("wlbs", "stop", "web:web-2")).toMatchObject({ code: 0 });
  await first.goto("/load-balancing?cluster=web");
  await second.goto("/nodes?node=web-2");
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
