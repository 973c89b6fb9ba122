/** The rendered manual is short, and works without Internet access. */
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { buildManual } from "./build-manual.ts";

const site = fs.mkdtempSync(path.join(os.tmpdir(), "bulkhead-manual-"));
const read = (name: string): string => fs.readFileSync(path.join(site, name), "utf8");
beforeAll(() => buildManual(path.join(site, "manual")));
afterAll(() => fs.rmSync(site, { recursive: true }));

/** The words that a reader sees on a page, including its code and output. */
function wordsIn(page: string): number {
  const text = (read(page).split("<main>")[1] ?? "").replaceAll(/<.*?>/gs, "");
  return text.match(/\S+/g)?.length ?? 0;
}

it("has at most 50 pages and 100,000 words", () => {
  const pages = fs.globSync("**/*.html", { cwd: site });
  expect(pages.length).toBeLessThanOrEqual(50);
  expect(pages.reduce((sum, page) => sum + wordsIn(page), 0)).toBeLessThanOrEqual(100_000);
});

it("leads to production in about 2,000 words", () => {
  expect(wordsIn("manual/getting-started/production.html")).toBeLessThanOrEqual(2_100);
});

it("names a page for contributors in a footnote", () => {
  expect(read("manual/index.html")).toContain("<li><code>docs/contributing.md</code></li>");
});

it("shows output in every output block", () => {
  const empty = fs
    .globSync("**/*.html", { cwd: site })
    .filter((page) => /<!-- output: .*? -->\s*(?!\s|<pre><code[^>]*>\s*[^\s<])/.test(read(page)));
  expect(empty, "Run npm run manual").toEqual([]);
});

it("has a target for every link, and loads nothing from elsewhere", () => {
  const pages = fs.globSync("**/*.html", { cwd: site });
  expect(pages).toEqual(expect.arrayContaining(["manual/index.html", "manual/reference/api.html"]));
  const broken = pages.flatMap((page) => {
    const content = read(page).split("<main>")[1] ?? "";
    return [...content.matchAll(/<(?:a href|img src)="([^"#]*)(?:#([^"]*))?"/g)]
      .filter(([link, target = "", anchor]) => {
        if (link.startsWith('<a href="http')) return false;
        const file = target === "" ? page : path.extname(target) ? target : `${target}.html`;
        if (!fs.existsSync(path.join(site, file))) return true;
        return anchor !== undefined && !read(file).includes(` id="${anchor}"`);
      })
      .map(([link]) => `${page}: ${link}`);
  });
  expect(broken).toEqual([]);
});
