/** docs/reference/cli.md is generated from the commands' own help. `npx vitest run --update=all apps/cli/src/reference.test.ts` rewrites it. */
import type { Command } from "commander";
import { expect, it } from "vitest";
import { detectDataDir } from "./data-dirs.ts";
import { buildProgram, namesHelp } from "./program.ts";
import { Session } from "./session.ts";

/** Help strings are plain text: Markdown would hide `<name>` and end a cell at `|`. */
const escaped = (text: string) => text.replace(/[<|*_[]/g, "\\$&").replace(/\s+/g, " ");

function argumentList(command: Command): string[] {
  const help = command.createHelp();
  const rows = [
    ...help.visibleArguments(command).map((one) => [help.argumentTerm(one), help.argumentDescription(one)]),
    ...help
      .visibleOptions(command)
      .filter(({ long }) => long !== "--help")
      .map((one) => [help.optionTerm(one), help.optionDescription(one)]),
  ].map(([term = "", text = ""]) => `- \`${term}\`: ${escaped(text)}`);
  return rows.length === 0 ? [] : [...rows, ""];
}

function visibleCommands(command: Command): Command[] {
  return command
    .createHelp()
    .visibleCommands(command)
    .filter((one) => one.name() !== "help");
}

function overview(command: Command, path: string[]): string[] {
  const grouped = visibleCommands(command).filter((one) => one.helpGroup() !== "");
  const link = (one: Command) => `[\`${one.name()}\`](#${[...path, one.name()].join("-")})`;
  const rows = [...new Set(grouped.map((one) => one.helpGroup()))].map((task) => {
    const links = grouped.filter((one) => one.helpGroup() === task).map(link);
    return `| ${task.replace(/:$/, "")} | ${links.join(", ")} |`;
  });
  return rows.length === 0 ? [] : ["| task | commands |", "|---|---|", ...rows, ""];
}

function section(command: Command, path: string[]): string[] {
  const aliases = command.aliases().map((alias) => `\`${alias}\``);
  const description = escaped(command.description()).replace(/^./, (first) => first.toUpperCase());
  return [
    `${path.length === 1 ? "##" : "###"} ${path.join(" ")}`,
    "",
    `    bulkhead ${path.join(" ")} ${command.usage().replace("[options]", "").trim()}`.trimEnd(),
    "",
    `${description.replace(/\.$/, "")}.${aliases.length === 0 ? "" : ` Alias: ${aliases.join(", ")}.`}`,
    "",
    ...argumentList(command),
    ...overview(command, path),
    ...visibleCommands(command).flatMap((one) => section(one, [...path, one.name()])),
  ];
}

it("docs/reference/cli.md lists every command with its options", async () => {
  const program = buildProgram(new Session());
  const page = [
    "# Command line reference",
    "",
    "Generated from `bulkhead --help`; do not edit. For signing in, and for the commands and settings of",
    "`bulkhead server`, see [controller.md](../guides/controller.md).",
    "",
    "Global options:",
    "",
    ...argumentList(program),
    "## Names",
    "",
    ...namesHelp.map((line) => `- ${escaped(line)}`),
    "",
    "A command that lists something also takes the word `list` or `ls`.",
    "",
    "## Commands by task",
    "",
    ...overview(program, []),
    ...visibleCommands(program).flatMap((command) => section(command, [command.name()])),
  ]
    .join("\n")
    .replace(`; default ${escaped(process.env.BULKHEAD_DATA ?? detectDataDir())}`, "");
  await expect(page).toMatchFileSnapshot("../../../docs/reference/cli.md");
});
