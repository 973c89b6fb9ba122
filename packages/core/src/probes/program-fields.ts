/** The fields of a program that a host runs: a probe's script or a hook. */
import { defaultsTo, type Field, type FieldError, optional, required } from "../fleet/index.ts";

export const commandFields = [
  {
    name: "command",
    title: "Command",
    help: "The program to run, without a shell.",
    kind: "path",
    ...required,
  },
  {
    name: "args",
    title: "Arguments",
    help: "The arguments to pass to the program.",
    kind: "list",
    item: { kind: "text", length: [0, 1024] },
    length: [0, 32],
    ...optional,
  },
] as const satisfies readonly Field[];

const accountName = "^[A-Za-z_][A-Za-z0-9_.-]*$";

export const userField = {
  name: "user",
  title: "User",
  help: "The user that the program runs as. It must exist on every host.",
  kind: "text",
  length: [1, 32],
  pattern: { source: accountName, says: "write the name of a user, for example root" },
  values: "a user name",
  ...defaultsTo("nobody"),
} as const satisfies Field;

export const groupField = {
  name: "group",
  title: "Group",
  help: "The primary group that the program runs with.",
  kind: "text",
  length: [1, 32],
  pattern: { source: accountName, says: "write the name of a group, for example adm" },
  values: "a group name",
  ...optional,
  empty: "the user's group",
} as const satisfies Field;

export interface WrittenCommand {
  command: string;
  args?: string[];
}

export function checkCommand({ command, args }: WrittenCommand): FieldError[] {
  const line = args === undefined ? commandLine(command) : null;
  if (line === null) return [];
  const fix = `Write command: ${line.program}, args: [${line.args.join(", ")}]. If the whole string is the program's path, add args: [].`;
  const message = "command seems to include the program's arguments";
  return [{ path: ["command"], about: ["no-args"], message, fix }];
}

/** Splits a command that seems to include its arguments; null if it does not. A program's name may contain spaces. */
export function commandLine(command: string): { program: string; args: string[] } | null {
  const [, program, behind] = /^(.*?)\s+((?:[-/]|\d+(?:\s|$)).*)$/.exec(command) ?? [];
  return program === undefined || behind === undefined ? null : { program, args: behind.split(/\s+/) };
}
