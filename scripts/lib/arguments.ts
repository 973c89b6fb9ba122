/** Command-line parsing that all scripts share. */
import path from "node:path";
import { type ParseArgsOptionsConfig, parseArgs } from "node:util";
import { errorMessage } from "./errors.ts";
import { UserError } from "./steps.ts";

/** Throws a UserError with the usage and exit code 2 for invalid arguments. `args` defaults to those of this process. */
export function parseArguments<const T extends ParseArgsOptionsConfig>(
  options: T,
  usage: string,
  args: string[] = process.argv.slice(2),
): ReturnType<typeof parseArgs<{ options: T }>>["values"] {
  try {
    return parseArgs({ args, options }).values;
  } catch (error) {
    const [sentence = ""] = errorMessage(error).split(". ");
    throw new UserError(`${sentence.replace(/\.$/, "")}.`, `\n\n${usage}`, 2);
  }
}

/** Like `parseArguments`, and adds `--help`, which prints the usage and exits. */
export function parseArgumentsOrHelp<const T extends ParseArgsOptionsConfig>(
  options: T,
  usage: string,
  args?: string[],
): ReturnType<typeof parseArguments<T>> {
  const values = parseArguments<T>({ ...options, help: { type: "boolean" } }, usage, args);
  if (!("help" in values)) return values;
  process.stdout.write(usage);
  return process.exit(0);
}

/** Resolves a path that the user typed. npm runs scripts in the checkout, whichever directory the user is in. */
export function userPath(text: string): string {
  return path.resolve(process.env.INIT_CWD ?? process.cwd(), text);
}

export function requireNumbers(values: Record<string, string>): void {
  for (const [name, value] of Object.entries(values))
    if (!/^[1-9]\d{0,8}$/.test(value))
      throw new UserError(`Invalid --${name} ${value}.`, "Use a whole number of at least 1.", 2);
}
