/** The rendered manual works without Internet access, and at the URLs of earlier releases. */
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import vm from "node:vm";
import { afterAll, beforeAll, expect, it } from "vitest";
import { root } from "../../bootstrap.mjs";
import { buildManual } from "./build-manual.ts";
import { releasedLinks, writePointers } from "./redirects.ts";

const site = fs.mkdtempSync(path.join(os.tmpdir(), "bulkhead-manual-"));
const read = (name: string): string => fs.readFileSync(path.join(site, name), "utf8");
beforeAll(() => buildManual(path.join(site, "manual")));
afterAll(() => fs.rmSync(site, { recursive: true }));

/** Where a browser ends up after it has run the page's script. */
function follow(url: string): string {
  const { pathname, hash } = new URL(url, "http://localhost");
  const [, script = ""] = /<script>(.*?)<\/script>/s.exec(read(`${pathname}.html`)) ?? [];
  let next = url;
  vm.runInNewContext(script, { location: { hash, replace: (target: string) => (next = target) } });
  return next;
}

it("redirects a released URL, with its anchor", () => {
  expect(follow("/manual/fencing#watchdog-fencing")).toBe("/manual/guides/fencing#watchdog-fencing");
  expect(follow("/manual/api")).toBe("/manual/reference/api");
  expect(follow("/manual/architecture#packages")).toBe("/manual/architecture#packages");
});

it("has every page and section of every release", () => {
  const urls = releasedLinks()
    .flatMap((links) => Object.entries(links))
    .flatMap(([page, anchors]) => [page, ...anchors.map((anchor) => `${page}#${anchor}`)]);
  expect(urls).toContain("run-a-pair#commands");
  const lost = urls.filter((url) => {
    const [page, anchor] = follow(`/manual/${url}`).split("#");
    const html = fs.existsSync(path.join(site, `${page}.html`)) ? read(`${page}.html`) : null;
    if (html === null || html.includes("This page has moved")) return true;
    return anchor !== undefined && !html.includes(` id="${anchor}"`);
  });
  expect(lost, "Add these to scripts/lib/manual/moved.ts").toEqual([]);
});

it("has every file that a released package installed, or a pointer to it", () => {
  const docs = path.join(site, "package/docs");
  fs.cpSync(path.join(root, "docs"), docs, { recursive: true });
  writePointers(docs);
  const pages = releasedLinks()
    .flatMap((links) => Object.keys(links))
    .filter((name) => name !== "introduction" && name !== "changelog")
    .map((name) => `${name.replace(/index$/, "README")}.md`);
  const lost = [...pages, "first-fleet.yaml", "monitoring/alerts.yml", "monitoring/dashboard.json"].filter(
    (name) => {
      const file = path.join(docs, name);
      if (!fs.existsSync(file)) return true;
      const [, link] = /^This page has moved to .*\((.*)\)/.exec(fs.readFileSync(file, "utf8")) ?? [];
      return link !== undefined && !fs.existsSync(path.join(path.dirname(file), link));
    },
  );
  expect(lost).toEqual([]);
  expect(fs.readFileSync(path.join(docs, "controller.md"), "utf8")).toContain("(guides/controller.md)");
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
