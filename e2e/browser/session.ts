/** Shared by all browser tests: the first administrator's account and a watcher for page errors. */
import { type Browser, expect, type Page } from "@playwright/test";
import { connectAsOwner } from "../src/database.ts";

const url = new URL(process.env.BULKHEAD_URL ?? "http://127.0.0.1:7700");
/** False if the machine cannot create namespaces. Tests that need the lab are then skipped. */
export const hasLab = process.env.BULKHEAD_LAB === "1";
/** CI runs the tests with this tag in the lab. The part `forms` runs others without one, and the rest run with `--long`. */
export const inLab = { tag: "@lab" };
export const account = { name: "Ada Admin", email: "ada@example.org", password: "two rooms and a wall" };

/** Collects page errors, console errors and requests to other origins. */
export function watch(page: Page, problems: string[]): void {
  page.on("pageerror", (error) => problems.push(`error on ${page.url()}: ${error.message}`));
  page.on("console", (message) => {
    if (message.type() === "error") problems.push(`console on ${page.url()}: ${message.text()}`);
  });
  page.on("request", (request) => {
    if (new URL(request.url()).host !== url.host && !request.url().startsWith("data:")) {
      problems.push(`request to another origin: ${request.url()}`);
    }
  });
}

/** Opens a watched window, signs in as the first administrator, and waits for the overview. */
export async function signIn(browser: Browser, problems: string[]): Promise<Page> {
  // The tests sign in more often than the controller allows one address to.
  const database = await connectAsOwner();
  await database.query('delete from "RateLimit"');
  await database.end();
  const page = await (await browser.newContext()).newPage();
  watch(page, problems);
  await page.goto("/sign-in");
  await page.getByLabel("Email address").fill(account.email);
  await page.getByLabel("Password").fill(account.password);
  await page.getByRole("button", { name: "Sign in" }).click();
  await expect(page.getByRole("heading", { name: "Overview" })).toBeVisible();
  return page;
}
