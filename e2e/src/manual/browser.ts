/** A browser that takes the manual's screenshots. */
import { join } from "node:path";
import { chromium, expect, type Page } from "@playwright/test";
import { checkout } from "../machines/manual.ts";
import { isRenewing } from "./outputs.ts";

/** Creates the first admin with `link`, whose host is reached at a local `port`, and gives `use` a page that is signed in. A link without a path signs that admin in again. */
export async function inConsole(
  { link, port }: { link: string; port: number },
  use: (page: Page) => Promise<void>,
): Promise<void> {
  const { origin, host } = new URL(link);
  const browser = await chromium.launch({
    executablePath: process.env["CHROMIUM_PATH"] ?? "/usr/bin/chromium-headless-shell",
    args: [
      "--disable-background-networking",
      "--disable-gpu",
      `--host-resolver-rules=MAP ${host} 127.0.0.1:${port}`,
    ],
  });
  try {
    const viewport = { width: 1280, height: 800 };
    const page = await browser.newPage({ baseURL: origin, viewport, ignoreHTTPSErrors: true });
    await page.goto(link);
    await page.getByLabel("Email address").fill("admin@example.org");
    const isFirst = new URL(link).pathname !== "/";
    if (isFirst) await page.getByLabel("Name").fill("Admin");
    await page.getByLabel("Password").fill("two rooms and a wall");
    await page
      .getByRole("button", { name: isFirst ? "Create administrator" : "Sign in", exact: true })
      .click();
    await expect(page.getByRole("heading", { name: "Overview" })).toBeVisible({ timeout: 30_000 });
    await use(page);
  } finally {
    await browser.close();
  }
}

/** Opens a page of the console, and saves it as `file` once it has loaded and shows `text`. */
export async function screenshot(
  page: Page,
  { path, text, file }: { path: string; text: string | RegExp; file: string },
): Promise<void> {
  await page.goto(path);
  await expect(page.getByRole("main")).toContainText(text, { timeout: 30_000 });
  const placeholders = page.getByRole("status").filter({ hasText: /^Loading/ });
  await expect(placeholders).toHaveCount(0, { timeout: 30_000 });
  // The buttons of a fix load later, into a reserved place.
  await expect(page.locator("main .min-h-7:empty")).toHaveCount(0, { timeout: 30_000 });
  if (isRenewing) await page.screenshot({ path: join(checkout, file), animations: "disabled" });
}
