/** Every page of the console, for the tests on fake agents. */
import { expect, type Locator, type Page } from "@playwright/test";

const variants = (path: string, values: readonly string[]): string[] => values.map((value) => path + value);

export const paths = [
  "/",
  "/services",
  ...variants("/services?id=", ["web/http", "data/sql"]),
  ...variants("/services/wlbs?cluster=web&view=", [
    "hosts",
    "rules",
    "workers",
    "heartbeats",
    "history",
    "ask",
    "counters",
    "setup",
  ]),
  ...variants("/services/mscs?cluster=data&view=", [
    "groups",
    "nodes",
    "networks",
    "quorum",
    "history",
    "setup",
    "validation",
  ]),
  ...variants("/services/", [
    "new",
    "wlbs/import",
    "mscs/adopt",
    "wlbs/edit?what=cluster&cluster=web",
    "mscs/edit?what=pair&cluster=data",
  ]),
  "/machines",
  ...variants("/machines?node=db-2&view=", ["overview", "history", "logs"]),
  "/incidents",
  ...variants("/changes", ["", "?draft", "?new"]),
  "/readiness",
  "/readiness/what-if",
  "/audit",
  "/audit?show=targets",
  ...variants("/settings?page=", [
    "profile",
    "users",
    "sign-in",
    "tokens",
    "secrets",
    "contacts",
    "controller",
  ]),
];

/** Waits until the page has loaded its content. */
export async function openPage(page: Page, path: string): Promise<void> {
  await page.goto(path);
  await expect(page.locator("[data-link=live]")).toBeAttached();
  await expect(page.locator("h1")).toBeVisible();
  await expect(page.locator("main .animate-pulse")).toHaveCount(0);
}

/** The page's enabled buttons, except the headers that sort a table, such as "Draining" and "Accepted". */
export function actionButtons(page: Page): Locator {
  return page.locator("main :not(thead *)").and(page.getByRole("button", { disabled: false }));
}
