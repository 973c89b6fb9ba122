/** Finds the row of a node or service in a table. */
import type { Locator, Page } from "@playwright/test";

/** Only the first cell counts, because the state of one node can name another: "Converging: web-2 has stopped". */
export function nodeRow(within: Locator | Page, node: string): Locator {
  return within.locator(`tbody > tr:has(> :first-child:has-text("${node}"))`);
}

/** A service on the overview. Its text is not enough, because a row also names the services that it uses. */
export function serviceRow(page: Page, id: string): Locator {
  return page.locator(`tr[data-service="${id}"]`);
}
