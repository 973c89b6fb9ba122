/** The parts of the app shell that are loaded on first use. */
import { expect, test } from "@playwright/test";
import { hasLab, signIn } from "./session.ts";

test("the account menu and the drawer open on the first click and restore focus", async ({ browser }) => {
  const problems: string[] = [];
  const page = await signIn(browser, problems);
  const account = page.getByRole("button", { name: /^Account: ./ });
  await account.press("Enter");
  await expect(page.getByRole("menu")).toBeFocused();
  await page.keyboard.press("Escape");
  await expect(account).toBeFocused();
  await expect(page.getByRole("menu")).toBeHidden();
  await account.click();
  await page.getByRole("menuitem", { name: "Settings" }).click();
  await expect(page).toHaveTitle(/Settings · Bulkhead$/);

  await page.setViewportSize({ width: 390, height: 844 });
  const navigation = page.getByRole("button", { name: "Navigation" });
  const drawer = page.getByRole("dialog", { name: "Navigation" });
  await navigation.click();
  await expect(drawer).toBeVisible();
  await page.mouse.click(350, 400);
  await expect(navigation).toBeFocused();
  await navigation.click();
  await drawer.getByRole("link", { name: "Machines" }).click();
  await expect(page).toHaveTitle(/Machines · Bulkhead$/);
  await expect(drawer).toBeHidden();
  await page.goBack();
  await expect(page).toHaveTitle(/Settings · Bulkhead$/);
  expect(problems).toEqual([]);
  await page.context().close();
});

test("search finds commands and addresses, and the manual opens", async ({ browser }) => {
  const problems: string[] = [];
  const page = await signIn(browser, problems);
  const find = async (query: string, first: string) => {
    await page.getByRole("button", { name: "Search or jump to" }).click();
    await page.getByRole("combobox").fill(query);
    await expect(page.getByRole("option").first()).toContainText(first);
    await expect(page.getByRole("option").first()).toHaveAttribute("data-highlighted");
    await page.keyboard.press("Enter");
  };
  await find("invite", "Users");
  await expect(page.getByLabel("Email address to invite")).toBeVisible();
  await find("backup", "Controller");
  await expect(page.getByRole("heading", { name: "Backup" })).toBeVisible();
  if (hasLab) {
    await find("web-2 drain", "Drain and stop host web-2");
    const dialog = page.getByRole("dialog", { name: "Drain and stop host web-2" });
    await expect(dialog).toContainText("wlbs drainstop web:web-2");
    await dialog.getByRole("button", { name: "Cancel" }).click();
    await find("resume web-2", "web-2 is not suspended.");
    await expect(page.getByRole("combobox")).toHaveValue("resume web-2");
    await page.keyboard.press("Escape");
    await find("fd77:0::100", "WLBS cluster");
    await expect(page).toHaveURL(/cluster=web/);
  }
  const opened = page.waitForEvent("popup");
  await page.getByRole("link", { name: /^Manual/ }).click();
  const manual = await opened;
  await manual.getByRole("link", { name: "API", exact: true }).click();
  await expect(manual.getByRole("heading", { name: "Drain a host" })).toBeVisible();
  expect(problems).toEqual([]);
  await page.context().close();
});
