/** Lets every command that lists something also take the word `list` or `ls`, as in `bulkhead nodes list`. */
import type { Command } from "commander";
import { isListWord } from "./fleet-names.ts";
import { nameInputOf } from "./name-arguments.ts";

/** If the first argument is a name in the fleet, `resolveArguments` decides, because a pair can be named `list`. */
export function takesListWord(command: Command): boolean {
  return (
    command.description().startsWith("list ") &&
    command.name() !== "list" &&
    command.registeredArguments.every((argument) => !argument.required && !nameInputOf(command, argument))
  );
}

export function acceptListWord(command: Command): void {
  if (command.name() === "list") command.alias("ls");
  if (!takesListWord(command)) return;
  const parseOptions = command.parseOptions.bind(command);
  command.parseOptions = (args) => {
    const { operands, unknown } = parseOptions(args);
    return { operands: operands.length === 1 && isListWord(operands[0]) ? [] : operands, unknown };
  };
}
