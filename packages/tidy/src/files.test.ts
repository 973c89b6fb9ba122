/** Checks file header comments, and content that must not be in the repository. */
import fs from "node:fs";
import path from "node:path";
import { expect, it } from "vitest";
import { isTest, root, sourceFiles, trackedFiles } from "./source.ts";

const files = sourceFiles();

it("every source file begins by saying what it is for", () => {
  const silent = files
    .filter(
      ({ name, text }) =>
        !isTest(name) && !/^(#!.*\n)?\s*(\/\*\*|\/\*|\/\/)/.test(text) && !name.endsWith(".config.ts"),
    )
    .map(({ name }) => `${name}: begin it with a sentence on its purpose`);
  expect(silent).toEqual([]);
});

it("nothing large, generated or private is tracked", () => {
  const wrong = trackedFiles().flatMap((name) => {
    const size = fs.statSync(path.join(root, name)).size;
    if (size > 1_000_000 && name !== "package-lock.json")
      return [`${name}: ${size} bytes; keep it out of the repository`];
    if (/(^|\/)(dist|out|generated|node_modules|\.next)\//.test(name))
      return [`${name}: generated; ignore it in .gitignore`];
    if (/\.(pem|key|p12)$|(^|\/)\.env/.test(name)) return [`${name}: looks like a secret`];
    return [];
  });
  expect(wrong).toEqual([]);
});

it("no text cites a document that is not in the repository", () => {
  const citing = trackedFiles()
    // A migration that was applied keeps its bytes: the database remembers its checksum.
    .filter((name) => !name.startsWith("prisma/migrations/"))
    .flatMap((name) => {
      const text = fs.readFileSync(path.join(root, name), "utf8");
      const cited = /\b(DOMAIN|DESIGN|FAILOVER|EVIDENCE|STACK|PEERS)(\.md\b|,? "| \d)/.exec(text)?.[0];
      return cited === undefined
        ? []
        : [`${name} cites ${cited}: say the reason, or point to a page in docs/`];
    });
  expect(citing).toEqual([]);
});

it("no test is switched off or left alone", () => {
  const wrong = files
    .filter(
      ({ name, text }) =>
        isTest(name) &&
        !name.startsWith("packages/tidy/") &&
        /\b(it|test|describe)\.((only|todo)\(|skip\(\s*["'`])/.test(text),
    )
    .map(({ name }) => name);
  expect(wrong).toEqual([]);
});

it("both command lines print only through terminal.ts, which escapes control characters", () => {
  const wrong = files
    .filter(({ name }) => /^(apps\/cli|agents\/node)\/src\//.test(name) && !isTest(name))
    // prompt.ts echoes what readline draws.
    .filter(({ name }) => !/\/terminal\.ts$|cli\/src\/prompt\.ts$/.test(name))
    .filter(({ text }) =>
      /process(\.std(out|err)\b(?!\.(on|isTTY)\b)|\[)|console\.(log|error|warn)/.test(text),
    )
    .map(({ name }) => name);
  expect(wrong).toEqual([]);
});
