/** Finds a node's row in a table. */
import type { Locator, Page } from "@playwright/test";

/** Only the first cell counts, because the state of one node can name another: "Converging: web-2 has stopped". */
export function nodeRow(within: Locator | Page, node: string): Locator {
  return within.locator(`tbody > tr:has(> :first-child:has-text("${node}"))`);
}
