/**
 * Admins follow a suggested fix without checking it, and the code that writes one rarely knows what is running. So a message may
 * suggest stopping, erasing or renumbering something only after stating the condition under which that is safe.
 */
import fs from "node:fs";
import path from "node:path";
import { expect, it } from "vitest";
import { isTest, root, sourceFiles } from "./source.ts";

const sentenceStart = String.raw`(?:^|[.:;] |, (?:or|then|and) )`;

const dangers = new RegExp(
  [
    String.raw`systemctl (?:stop|kill|mask|disable --now)|\bmkfs |\bwipefs -a|\bumount |nft flush|ip addr (?:del|flush)`,
    String.raw`${sentenceStart}(?:stop|kill|unmount|reboot|shut down|power (?:\S+ )?off|recreate|revoke) \S+ \S`,
    String.raw`${sentenceStart}give .{1,50}? (?:a (?:free|different|unique)|an unused|another) (?:address|one|subnet|(?:primary )?virtual IP)`,
    String.raw`, or remove the (?:resource|cluster|pair|group)`,
  ].join("|"),
  "i",
);

const condition = /\b(?:if|only|once|unless|verify)\b/i;

function isUnconditional(text: string): boolean {
  const danger = dangers.exec(text);
  return danger !== null && !condition.test(text.slice(0, danger.index));
}

/** The code that writes refusals, problems and validation results. */
const advising = /^(packages\/(core|db\/src\/(stores|wall))|agents\/|apps\/controller\/src\/features)/;

/** These describe the commands that an admin chooses to run. */
const describing = /(commands|commands\/table|roles)\.ts$/;

it("no message suggests stopping, erasing or renumbering something without a condition", () => {
  const texts = sourceFiles()
    .filter(({ name }) => advising.test(name) && !describing.test(name) && !isTest(name))
    .flatMap(({ name, text }) =>
      [...text.replaceAll(/^\s*(\/\/|\/?\*).*$/gm, "").matchAll(/"([^"\n]*)"|`([^`]*)`|'([^'\n]*)'/g)].map(
        ([, double, template, single]) => ({ name, text: double ?? template ?? single ?? "" }),
      ),
    );
  expect(texts.length).toBeGreaterThan(1000);
  expect(texts.filter(({ text }) => isUnconditional(text))).toEqual([]);
});

it("no troubleshooting table does either", () => {
  const lines = fs.readFileSync(path.join(root, "docs/guides/troubleshooting.md"), "utf8").split("\n");
  const fixes = lines
    .filter((line) => line.startsWith("|"))
    .map((row) => row.split("|").at(-2)?.trim() ?? "");
  expect(fixes.filter(isUnconditional)).toEqual([]);
});

it.each([
  ['Run "systemctl disable --now pacemaker corosync" on db-1 and try again.', true],
  ["Remove the address from the host, or give the pair an unused one.", true],
  ["Power off db-2, then confirm again.", true],
  ["If nothing needs that program, stop it there.", false],
])("judges %s", (text, expected) => expect(isUnconditional(text)).toBe(expected));
