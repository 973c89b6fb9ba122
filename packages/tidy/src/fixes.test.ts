/**
 * Admins follow a suggested fix without checking it, and the code that writes one rarely knows what is running. So a message may
 * suggest stopping, erasing or renumbering something only after stating the condition under which that is safe.
 */
import fs from "node:fs";
import path from "node:path";
import { expect, it } from "vitest";
import { isTest, root, type SourceFile, sourceFiles } from "./source.ts";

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

const withoutComments = (text: string): string => text.replaceAll(/^\s*(\/\/|\/?\*).*$/gm, "");

/** The code that writes refusals, problems and validation results. */
const advising = /^(packages\/(core|db\/src\/(stores|wall))|agents\/|apps\/controller\/src\/features)/;

/** These describe the commands that an admin chooses to run. */
const describing = /(commands|commands\/table|roles)\.ts$/;

it("no message suggests stopping, erasing or renumbering something without a condition", () => {
  const texts = sourceFiles()
    .filter(({ name }) => advising.test(name) && !describing.test(name) && !isTest(name))
    .flatMap(({ name, text }) =>
      [...withoutComments(text).matchAll(/"([^"\n]*)"|`([^`]*)`|'([^'\n]*)'/g)].map(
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

/** The code that writes the fixes of problems, services and risks. */
const writesFixes = ({ name, text }: SourceFile): boolean =>
  /^(packages\/core\/src\/(services|doctor|problems\/texts|mscs\/(live|readiness))|apps\/controller\/src\/features\/status)\//.test(
    name,
  ) || /\b(createProblem|createRisk)\(/.test(text);

/** These only read, need input that a button doesn't have, or run on the controller's machine. */
const commandsWithoutButton = [
  "controllers",
  "alerts,",
  "drill --report",
  "mscs groups",
  "patch instead",
  "audit send-to",
  "server backup",
  "server passphrase",
  "alerts add deadman",
  "database restore",
  "database backup --stanza",
];

function commandsInProse(text: string): string[] {
  return [...text.matchAll(/(?<![\w/@-])bulkhead (.{1,40})/g)].flatMap(([, command = ""]) =>
    commandsWithoutButton.some((known) => command.startsWith(known)) ? [] : command,
  );
}

it("a fix names a command through a FixAction, so that the console has a button for it", () => {
  const files = sourceFiles().filter((file) => writesFixes(file) && !isTest(file.name));
  expect(files.length).toBeGreaterThan(40);
  const found = files.flatMap(({ name, text }) =>
    commandsInProse(withoutComments(text)).map((command) => `${name}: ${command}`),
  );
  expect(found).toEqual([]);
});

it.each([
  ["To start it, run bulkhead mscs online data:sql.", 1],
  ["Rehearse it: bulkhead drill data", 1],
  ["See bulkhead drill --report, or systemctl status bulkhead-agent.", 0],
])("counts the commands without an action in %s", (text, count) =>
  expect(commandsInProse(text)).toHaveLength(count),
);
