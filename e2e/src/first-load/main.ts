/** Measures the JavaScript that a browser with an empty cache downloads for the overview, compared with an empty page. */
import { gzipSync } from "node:zlib";
import type { Response } from "@playwright/test";
import { createFirstAdmin, launchBrowser } from "../first-admin.ts";
import { url } from "../system.ts";

const goalKb = 250;
/** Scripts that a page loads after its first render count too. */
const lingerMs = 3_000;

const browser = await launchBrowser();
const storageState = await (await createFirstAdmin(browser)).context().storageState();

/** Total script size in kB: compressed with gzip, and as the controller sent it. */
async function load(path: string, shown: string): Promise<{ gzip: number; sent: number }> {
  const page = await browser.newPage({ storageState, viewport: { width: 1440, height: 900 } });
  const scripts = new Map<string, Response>();
  page.on("response", (response) => {
    const { pathname } = new URL(response.url());
    if (pathname.endsWith(".js") && !scripts.has(pathname)) scripts.set(pathname, response);
  });
  await page.goto(url + path);
  await page.getByText(shown).waitFor();
  await page.waitForTimeout(lingerMs);
  const sum = { gzip: 0, sent: 0 };
  for (const response of scripts.values()) {
    sum.gzip += gzipSync(await response.body(), { level: 9 }).length / 1000;
    sum.sent += Number(response.headers()["content-length"]) / 1000;
  }
  return sum;
}

const overview = await load("/", "Set up your fleet");
const empty = await load("/no-such-page", "Page not found");
await browser.close();

const kb = ({ gzip, sent }: typeof overview) => `${gzip.toFixed(0)} kB | ${sent.toFixed(0)} kB`;
console.log(`
| JavaScript on first load | gzip | as sent (Brotli) | goal, gzip |
|---|---|---|---|
| overview | ${kb(overview)} | ${goalKb} kB${overview.gzip > goalKb ? ", missed" : ""} |
| empty page: React, Next.js, the API client and the shell | ${kb(empty)} | |`);
