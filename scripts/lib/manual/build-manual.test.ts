/** The rendered manual works without Internet access. */
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { buildManual } from "./build-manual.ts";

const site = fs.mkdtempSync(path.join(os.tmpdir(), "bulkhead-manual-"));
const read = (name: string): string => fs.readFileSync(path.join(site, name), "utf8");
beforeAll(() => buildManual(path.join(site, "manual")));
afterAll(() => fs.rmSync(site, { recursive: true }));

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
