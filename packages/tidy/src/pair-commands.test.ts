/** A pair command takes three files: its row in the table, its rules, and the agent's plan. */
import { expect, it } from "vitest";
import { isTest, sourceFiles } from "./source.ts";

const files = sourceFiles().filter(({ name }) => !isTest(name));
const table = "packages/core/src/mscs/commands/table.ts";

function textOf(file: string): string {
  return files.find(({ name }) => name === file)?.text ?? expect.unreachable(`${file} does not exist`);
}

const verbs = [...textOf(table).matchAll(/^ {2}(\w+): \{\n {4}kinds:/gm)].map(([, verb]) => verb).join("|");

it.each([
  ["checks", "packages/core/src/mscs/commands/guard.ts"],
  ["deadline", "packages/core/src/mscs/commands/deadline.ts"],
  ["event text", "packages/core/src/incidents/event-text.ts"],
  ["icon", "apps/console/src/mscs/actions/command-controls.tsx"],
  ["menu entry", "apps/console/src/mscs/actions/pair-choices.ts"],
])("a command's %s comes from the table", (_, file) => {
  expect(verbs).toContain("move|moveBack");
  expect(textOf(file)).toContain("pairCommandSpec(");
  expect(textOf(file)).not.toMatch(new RegExp(`(verb [!=]== |case )"(${verbs})"|"mscs\\.(${verbs})":`));
});

// No other code treats this command specially, so it shows what a new one needs.
it("recopy is named only in the table, its rules, its plan and the fix that offers it", () => {
  const naming = files
    // The resource agent has a request of the same name.
    .filter(({ name }) => !name.startsWith("packages/core/src/mscs/replication/"))
    // A fix offers the command as a button. A new command needs no fix.
    .filter(
      ({ name }) => !/^packages\/core\/src\/(fixes\/fix-action|mscs\/live\/replica-fix)\.ts$/.test(name),
    )
    // These lists of words and of changes are data.
    .filter(({ name }) => !/\/(own-words|accepted-changes)\.ts$/.test(name))
    .filter(({ name, text }) => !name.startsWith("e2e/") && /recopy/i.test(text));
  expect(naming.map(({ name }) => name).sort()).toEqual([
    "agents/mscs/src/operations/plans.ts",
    "packages/core/src/mscs/commands/replica-commands.ts",
    table,
  ]);
});
