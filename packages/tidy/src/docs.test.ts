/** Checks that links to and within the manual resolve. */
import fs from "node:fs";
import path from "node:path";
import { expect, it } from "vitest";
import { root, trackedFiles } from "./source.ts";

const read = (name: string): string => fs.readFileSync(path.join(root, name), "utf8");

/** The headings of a page, as GitHub makes anchors of them. */
const anchors = (name: string): string[] =>
  [...read(name).matchAll(/^#+ (.*)$/gm)].map(([, heading = ""]) =>
    heading
      .toLowerCase()
      .replace(/[^\p{L}\p{N}\s_-]/gu, "")
      .replaceAll(" ", "-"),
  );

/** Files that name pages by their old paths, because they never change. */
const historical = /^(prisma\/migrations\/|scripts\/interface\/released\/)/;

const pages = trackedFiles().filter((name) => name.endsWith(".md"));

it("every link between pages has a target", () => {
  const broken = pages.flatMap((page) =>
    [...read(page).matchAll(/\]\((?!https?:)([^)#\s]*)(?:#([^)\s]+))?\)/g)]
      .filter(([, file = "", anchor]) => {
        const target = file === "" ? page : path.join(path.dirname(page), file);
        return (
          !fs.existsSync(path.join(root, target)) ||
          (anchor !== undefined && !anchors(target).includes(anchor))
        );
      })
      .map(([link]) => `${page}: ${link}`),
  );
  expect(broken).toEqual([]);
});

it("a page or section that a text names is there", () => {
  const wrong = trackedFiles()
    .filter((name) => /\.(ts|tsx|mjs|sh|md|yaml|prisma)$/.test(name) && !historical.test(name))
    .flatMap((name) =>
      [...read(name).matchAll(/\b(docs\/[\w/-]+\.(?:md|yaml))(?:`?, "([^"\n]+)")?/g)]
        .filter(
          ([, page = "", section]) =>
            !fs.existsSync(path.join(root, page)) ||
            (section !== undefined && !read(page).includes(`# ${section}\n`)),
        )
        .map(([cited]) => `${name}: ${cited}`),
    );
  expect(wrong).toEqual([]);
});

it("a decision that a text names is there", () => {
  const known = pages.flatMap((page) => /^docs\/internals\/decisions\/(\d{4})/.exec(page)?.[1] ?? []);
  const wrong = trackedFiles()
    .filter((name) => /\.(ts|tsx|mjs|sh|md)$/.test(name) && !historical.test(name))
    .flatMap((name) =>
      [...read(name).matchAll(/\bdecisions?[/ ](\d{4})\b/g)]
        .filter(([, number = ""]) => !known.includes(number))
        .map(([cited]) => `${name}: ${cited}`),
    );
  expect(wrong).toEqual([]);
});
