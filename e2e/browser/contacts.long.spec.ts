/** An admin sets up a contact point and sees the receiver's response. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, test } from "@playwright/test";
import { signIn } from "./session.ts";

test("a contact point can be added, tested and removed", async ({ browser }) => {
  const server = createServer((request, response) => {
    request.resume();
    response.writeHead(request.headers.authorization === "Bearer sesame" ? 200 : 401).end("who are you?");
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const problems: string[] = [];
  const page = await signIn(browser, problems);
  await page.goto("/settings?page=contacts");
  await page.getByRole("button", { name: "Add contact point" }).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByLabel("Type", { exact: true }).selectOption("Webhook");
  await dialog.getByLabel("Name", { exact: true }).fill("duty");
  const save = dialog.getByRole("button", { name: "Save" });
  await save.click();
  await expect(dialog.getByLabel("To", { exact: true })).toHaveAccessibleDescription(/https:\/\/HOST\/PATH/);
  const { port } = server.address() as AddressInfo;
  await dialog.getByLabel("To", { exact: true }).fill(`http://127.0.0.1:${port}/`);
  await save.click();
  const row = page.getByRole("row").filter({ hasText: "duty" });
  await row.getByRole("button", { name: "Send test" }).click();
  // While an incident is open, the row shows the same response for its notification.
  const notice = page.getByRole("alert").filter({ hasText: "The test message to duty was not delivered" });
  await expect(notice).toContainText("it answered 401 Unauthorized: who are you?");
  await row.getByRole("button", { name: "Edit" }).click();
  await dialog.getByLabel("Bearer token").fill("sesame");
  await save.click();
  await row.getByRole("button", { name: "Send test" }).click();
  await expect(page.getByText("The test message to duty was delivered")).toBeVisible();
  await row.getByRole("button", { name: "Remove" }).click();
  await dialog.getByRole("button", { name: "Remove" }).click();
  await expect(dialog).toHaveCount(0);
  await expect(row).toHaveCount(0);
  expect(problems).toEqual([]);
  server.close();
});
