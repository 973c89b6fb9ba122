/**
 * Rewording a message must not change behavior, and a message can quote other people's text. So code decides on codes and data. Only
 * `packages/core/src/released` reads the sentences of released agents and stored rows.
 */
import { expect, it } from "vitest";
import { isTest, sourceFiles } from "./source.ts";

/** The fields that hold Bulkhead's sentences and labels. */
const field = String.raw`\b(?:message|cure|reason|why|fix|advice|healthText|detail|summary|cause|failure|lastFailure|lastError|warning|problem)`;
const words = String.raw`["\`][^"\`]*(?:[A-Z]| )`;

const matching = new RegExp(
  [
    String.raw`${field}\??\.(?:includes|startsWith|endsWith|match|matchAll|search|indexOf)\(`,
    String.raw`\.(?:test|exec)\((?:\w+\.)*${field}(?: \?\? "")?\)`,
    String.raw`(?:${field}|\bword) [!=]== ${words}`,
  ].join("|"),
);

/** An `error` is a library's or the system's. */
const matchesIn = (text: string): string[] =>
  text.split("\n").filter((line) => matching.test(line.replaceAll(/\berror\.message/g, "")));

/** These read the messages of other programs, which have no codes for them. */
const readingOthers = [
  "agents/node/src/logs/routine-lines.ts",
  "apps/cli/src/connection-errors.ts",
  "apps/cli/src/failure.ts",
  "apps/cli/src/request.ts",
  "apps/cli/src/suggestions.ts",
  "apps/console/src/api/errors.ts",
  "packages/core/src/mscs/live/instances.ts",
  "packages/db/src/refusals.ts",
  "packages/db/src/wall.ts",
  "packages/pacemaker/src/live/failure-log.ts",
  "packages/pacemaker/src/live/shared-reasons.ts",
  "packages/spec/src/explain.ts",
  "packages/spec/src/syntax-errors.ts",
];

it("no code matches on a message", () => {
  const found = sourceFiles()
    .filter(({ name }) => /^(packages|apps|agents)\//.test(name) && !isTest(name))
    .filter(({ name }) => !/^(packages\/(core\/src\/released|testkit)|apps\/lab)\//.test(name))
    .filter(({ text }) => matchesIn(text).length > 0)
    .map(({ name }) => name);
  expect(found).toEqual(readingOthers);
});

it.each([
  ['if (problem.message.includes("is down")) stop();', 1],
  ["const isFull = /too many/.test(view.why);", 1],
  ['nodes.filter(({ detail }) => detail === "load weight 0");', 1],
  ['nodeCondition(node).word === "Unassigned"', 1],
  ['verdict.reason === "replayed"', 0],
  ['error.message.includes("btree_gist")', 0],
])("counts the matches in %s", (line, count) => expect(matchesIn(line)).toHaveLength(count));
