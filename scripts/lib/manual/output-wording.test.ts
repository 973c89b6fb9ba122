/** Notices when the manual shows a message that has been reworded. `npm run manual` renews the output. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { outputBlocksOf } from "@bulkhead/testkit/output-blocks";
import { isTest, root, trackedFiles } from "@bulkhead/tidy/source";
import { expect, it } from "vitest";
import { phrasesOf, unknownWording } from "./output-wording.ts";

const read = (name: string) => readFileSync(join(root, name), "utf8");

it("finds a changed word, but no changed value or line break", () => {
  const phrases = new Set(phrasesOf("say(`${node} is back in service, and takes ${share} of the clients.`)"));
  expect(unknownWording("web-1 is back in\n  service, and takes half of the clients.", phrases)).toEqual([]);
  expect(unknownWording("web-1 is now in service, and takes half of the clients.", phrases)).toEqual([
    "is now in service",
    "and takes half",
  ]);
});

it("the source still has the wording of every output that the manual shows", () => {
  const files = trackedFiles();
  const sources = files.filter(
    (name) =>
      /^(apps\/(?!console)|packages|agents|scripts)/.test(name) &&
      !isTest(name) &&
      !/\.(json|md|snap)$|\/(fixtures|released)\//.test(name),
  );
  const blocks = files
    .filter((name) => name.endsWith(".md"))
    .flatMap((page) => outputBlocksOf(read(page)).map((block) => ({ page, ...block })));
  const phrases = new Set([...sources.map(read), ...blocks.map(({ command }) => command)].flatMap(phrasesOf));
  const outdated = blocks.flatMap(({ page, shown }) =>
    unknownWording(shown, phrases).map((words) => `${page}: ${words}`),
  );
  expect(blocks.length).toBeGreaterThan(50);
  expect(outdated).toEqual([]);
});
