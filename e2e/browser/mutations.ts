/** Watches what a page asks the controller to change. */
import type { Page, Request } from "@playwright/test";

/** The procedures of a request, which can be a batch. Queries use GET. */
function mutationsOf(request: Request): string[] {
  const [, names] = /^\/trpc\/(.+)/.exec(new URL(request.url()).pathname) ?? [];
  return request.method() === "POST" && names ? names.split(",") : [];
}

/** The returned list grows with each mutation. */
export function recordMutations(page: Page): string[] {
  const sent: string[] = [];
  page.on("request", (request) => sent.push(...mutationsOf(request)));
  return sent;
}

/** Resolves when the page has rendered, and every request that it had started by then has been recorded. */
export async function settle(page: Page): Promise<void> {
  await page.evaluate(
    `new Promise((done) => requestAnimationFrame(() => setTimeout(done))).then(() => fetch("/icon.svg")).then(() => null)`,
  );
}

/** The browser logs every refused request, which these tests provoke. */
export const withoutRefusals = (problems: readonly string[]): string[] =>
  problems.filter((problem) => !/status of 4\d\d/.test(problem));
