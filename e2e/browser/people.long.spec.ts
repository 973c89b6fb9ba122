/** An admin invites a viewer, who can see everything but change nothing. */
import { expect, test } from "@playwright/test";
import { signIn, watch } from "./session.ts";

test("an invited viewer cannot make changes and sees why", async ({ browser }) => {
  const problems: string[] = [];
  const admin = await signIn(browser, problems);
  await admin.goto("/settings?page=users");
  await admin.getByLabel("Email address to invite").fill("Vera@example.org");
  await admin.getByRole("button", { name: "Invite" }).click();
  const link = await admin.getByText("/setup?token=").innerText();

  const viewer = await (await browser.newContext()).newPage();
  watch(viewer, problems);
  await viewer.goto(link);
  await viewer.getByLabel("Name").fill("Vera Viewer");
  await viewer.getByLabel("Password").fill("only looks at things");
  await viewer.getByRole("button", { name: "Create account" }).click();
  await expect(viewer.getByRole("heading", { name: "Overview" })).toBeVisible();
  await viewer.goto("/machines");
  const enroll = viewer.getByRole("button", { name: "Enroll a machine" });
  await expect(enroll).toHaveAttribute("title", "Your role is viewer. This requires the admin role.");
  await enroll.click({ force: true });
  await expect(viewer.getByRole("dialog")).toHaveCount(0);
  expect(
    (await viewer.request.post("/trpc/nodes.createToken", { data: { json: { name: "web-8" } } })).status(),
  ).toBe(403);
  expect(problems).toEqual([]);

  await admin.reload();
  const row = admin.getByRole("row").filter({ hasText: "Vera Viewer" });
  await row.getByRole("button", { name: "Revoke access" }).click();
  await admin.getByRole("dialog").getByRole("button", { name: "Revoke access" }).click();
  await expect(viewer, "open pages are signed out too").toHaveURL(/sign-in/);
});
