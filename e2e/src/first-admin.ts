/** Opens the console of a new system in a browser, for the benchmarks. */
import { type Browser, chromium, type Page } from "@playwright/test";

export function launchBrowser(): Promise<Browser> {
  const executablePath = process.env["CHROMIUM_PATH"] ?? "";
  return chromium.launch({ executablePath, args: ["--disable-background-networking"] });
}

/** Resolves to a page that is signed in. */
export async function createFirstAdmin(browser: Browser): Promise<Page> {
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
  await page.goto(process.env["BULKHEAD_SETUP_URL"] ?? "");
  await page.getByLabel("Name").fill("Ada Admin");
  await page.getByLabel("Email address").fill("ada@example.org");
  await page.getByLabel("Password").fill("two rooms and a wall");
  await page.getByRole("button", { name: "Create administrator" }).click();
  await page.locator("[data-link=live]").waitFor();
  return page;
}
