/** Describes a command line's syntax as plain data. */
import type { Argument, Command, Option } from "commander";

/** An argument or a flag. */
export interface Parameter {
  takes: "nothing" | "value" | "optional value" | "values";
  isRequired?: true;
  choices?: string[];
  default?: unknown;
}

export interface CommandSyntax {
  aliases?: string[];
  /** Arguments by position, such as `argument 1`, and flags by each of their names. */
  parameters: Record<string, Parameter>;
}

/** Includes hidden commands and flags, because units and scripts use them. The keys are full commands, such as `bulkhead wlbs query`. */
export function describeCommands(command: Command, path = command.name()): Record<string, CommandSyntax> {
  const parameters = Object.fromEntries([
    ...command.registeredArguments.map(
      (one, index) => [`argument ${index + 1}`, describeArgument(one)] as const,
    ),
    ...command.options.flatMap((one) =>
      [one.short ?? [], one.long ?? []].flat().map((flag) => [flag, describeOption(one)] as const),
    ),
  ]);
  const aliases = command.aliases();
  const below = command.commands.flatMap((one) =>
    Object.entries(describeCommands(one, `${path} ${one.name()}`)),
  );
  return { [path]: { ...(aliases.length > 0 && { aliases }), parameters }, ...Object.fromEntries(below) };
}

function describeArgument(argument: Argument): Parameter {
  const takes = argument.variadic ? "values" : "value";
  return { takes, ...(argument.required && { isRequired: true }), ...valuesOf(argument) };
}

function describeOption(option: Option): Parameter {
  const isRequired = option.mandatory && option.defaultValue === undefined;
  return { takes: takenBy(option), ...(isRequired && { isRequired }), ...valuesOf(option) };
}

function takenBy({ variadic, required, optional }: Option): Parameter["takes"] {
  if (variadic) return "values";
  if (required) return "value";
  return optional ? "optional value" : "nothing";
}

function valuesOf(parameter: Argument | Option): Pick<Parameter, "choices" | "default"> {
  const fallback: unknown = parameter.defaultValue;
  const hasDefault = fallback !== undefined && !["false", "[]"].includes(JSON.stringify(fallback));
  return {
    ...(parameter.argChoices && { choices: parameter.argChoices }),
    ...(hasDefault && { default: fallback }),
  };
}
