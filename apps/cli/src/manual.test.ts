/** Checks that every command in the docs exists, with valid options and the right number of arguments. */
import { globSync, readFileSync } from "node:fs";
import { mscsVerbs, pairCommandSpec, wlbsVerbs } from "@bulkhead/core/fields";
import type { Command } from "commander";
import { expect, it } from "vitest";
import { buildProgram } from "./program.ts";
import { Session } from "./session.ts";

const checkout = new URL("../../../", import.meta.url);
const pages = ["README.md", ...globSync("docs/**/*.md", { cwd: checkout })];

/** The `bulkhead` lines in shell blocks, without comments and shell syntax. */
const commands = pages.flatMap((page) =>
  [...readFileSync(new URL(page, checkout), "utf8").matchAll(/```sh\n(.*?)```/gs)].flatMap(([, block = ""]) =>
    [...block.matchAll(/(?:^ *|&& )(?:npx )?bulkhead ([^#&>\n]+)/gm)].map(([, words = ""]) => ({
      page,
      words: words.trim(),
    })),
  ),
);

/** Returns why the arguments are invalid, or null if the CLI would accept them. */
function usageError(command: Command, words: string[]): string | null {
  // The controller parses its own arguments.
  if (command.name() === "server") return null;
  const { operands, unknown } = command.parseOptions(words);
  const [first = ""] = operands;
  const next = command.commands.find((one) => one.name() === first || one.aliases().includes(first));
  if (next !== undefined) return usageError(next, unknown);
  if (unknown.length > 0) return `${command.name()} does not accept ${unknown.join(" ")}`;
  const known = command.registeredArguments;
  const least = known.filter(({ required }) => required).length;
  const most = known.some(({ variadic }) => variadic) ? Number.POSITIVE_INFINITY : known.length;
  const isRight = operands.length >= least && operands.length <= most;
  return isRight ? null : `${command.name()} takes ${least} to ${most} arguments`;
}

it.each([
  ["docs/reference/wlbs.md", wlbsVerbs],
  ["docs/reference/mscs.md", mscsVerbs.map((verb) => pairCommandSpec(verb).command)],
])("%s documents every command", (page, verbs) => {
  const text = readFileSync(new URL(page, checkout), "utf8");
  expect(verbs.filter((verb) => !text.includes(`\`${verb}`))).toEqual([]);
});

it("accepts every command in the docs", () => {
  expect(commands.length).toBeGreaterThan(40);
  const program = buildProgram(new Session());
  const refused = commands.flatMap(({ page, words }) => {
    const why = usageError(program, words.match(/"[^"]*"|[^ ]+/g) ?? []);
    return why === null ? [] : [`${page}: bulkhead ${words}: ${why}`];
  });
  expect(refused).toEqual([]);
});
