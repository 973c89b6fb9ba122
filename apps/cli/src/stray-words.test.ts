/** No command takes a stray word for something else. It walks all commands, so a new one is covered too. */
import type { Command } from "commander";
import { expect, it } from "vitest";
import { commandPath } from "./name-arguments.ts";
import { buildProgram } from "./program.ts";
import { Session } from "./session.ts";

const below = (command: Command): Command[] => [command, ...command.commands.flatMap(below)];

/** These judge their words themselves, or pass them to another program. */
const ownParsers = ["lab", "lab exec", "server", "secrets set"];

async function errorOf(words: string[]): Promise<string> {
  const program = buildProgram(new Session(), words[0]);
  for (const command of below(program)) command.configureOutput({ writeErr: () => {} });
  program.hook("preAction", () => {
    throw new Error("accepted");
  });
  return await program.parseAsync(words, { from: "user" }).then(
    () => "accepted",
    (error: Error) => error.message,
  );
}

const commands = below(buildProgram(new Session())).filter(
  (command) => !ownParsers.includes(commandPath(command).join(" ")),
);

it("an extra word is refused", async () => {
  const accepted = [];
  for (const command of commands.filter(
    ({ registeredArguments }) => !registeredArguments.some((one) => one.variadic),
  )) {
    const words = [
      ...commandPath(command),
      ...command.registeredArguments.map((one) => one.argChoices?.[0] ?? "1234abcd"),
      "extra",
    ];
    if ((await errorOf(words)) === "accepted") accepted.push(words.join(" "));
  }
  expect(commands.length).toBeGreaterThan(100);
  expect(accepted).toEqual([]);
});

it("an option is never taken for the value of another", async () => {
  const wrong = [];
  for (const command of commands)
    for (const { long = "" } of command.options.filter(({ required, hidden }) => required && !hidden)) {
      const words = [...commandPath(command), long, "--json"];
      if (!(await errorOf(words)).includes("needs a value")) wrong.push(words.join(" "));
    }
  expect(wrong).toEqual([]);
});
