/** Completes a partly typed command line from the command definitions and the fleet's names. */
import { homedir } from "node:os";
import { type FleetObject, resolveName } from "@bulkhead/core/names";
import type { Argument, Command, Option } from "commander";
import { objectsInScope } from "../fleet-names.ts";
import { takesListWord } from "../list-word.ts";
import { argumentAt, type NameInput, nameInputOf, placeholderOf } from "../name-arguments.ts";

interface Sources {
  /** Gets the command with the options that were typed, because they select the controller. */
  loadFleet(command: Command): Promise<FleetObject[]>;
  /** The commands of `bulkhead server`, which the controller defines. */
  loadServer(): Promise<Command>;
}

interface Position {
  command: Command;
  operands: string[];
  /** The option that the next word is a value of. */
  option: Option | undefined;
  /** The start of the value that is being typed. */
  current: string;
}

type Candidate = [value: string, description?: string];

/** Shells insert a candidate without quoting it. */
const safeWord = /^[\w.:/=@-]+$/;

/** `line` ends at the cursor. Returns the lines of the reply that `scripts.ts` describes. */
export async function complete(program: Command, line: string, sources: Sources): Promise<string[]> {
  const [, ...words] = splitWords(line);
  const current = words.pop() ?? "";
  const position = await follow(program, words, sources);
  const [assignment = "", flag = ""] = /^(--[^=]+)=/.exec(current) ?? [];
  const option = assignment === "" ? position.option : optionOf(position.command, flag);
  const isFlag = current.startsWith("-") && assignment === "";
  const found = isFlag
    ? flagsOf(position.command)
    : await valuesAt({ ...position, option, current: current.slice(assignment.length) }, sources);
  if (found === "files") return [":files"];
  return found
    .map(([value, description]): Candidate => [assignment + value, description?.split("\n")[0] ?? ""])
    .filter(([value]) => value.startsWith(current) && safeWord.test(value))
    .map((candidate) => candidate.join("\t").trimEnd());
}

/** The last word is empty if the line ends with a space. */
function splitWords(line: string): string[] {
  const words = line.match(/(?:\\.|"[^"]*"?|'[^']*'?|\S)+|(?<=\s)$/g) ?? [];
  return words.map((word) => word.replace(/^~(?=\/)/, homedir()).replace(/\\(.)|["']/g, "$1"));
}

async function follow(
  program: Command,
  words: readonly string[],
  sources: Sources,
): Promise<Omit<Position, "current">> {
  let command = program;
  let option: Option | undefined;
  const operands: string[] = [];
  for (const word of words.flatMap((each) => /^(--[^=]+)=(.*)/.exec(each)?.slice(1) ?? each)) {
    const next = command.commands.find((each) => [each.name(), ...each.aliases()].includes(word));
    if (/^-./.test(word)) option = optionOf(command, word);
    else if (option) {
      command.setOptionValue(option.attributeName(), word);
      if (!option.variadic) option = undefined;
    } else if (next && operands.length === 0) command = word === "server" ? await sources.loadServer() : next;
    else if (word !== "help") operands.push(word);
  }
  return { command, operands, option };
}

/** Undefined unless the option takes a value. */
function optionOf(command: Command, flag: string): Option | undefined {
  return command.options.find(({ short, long, required }) => required && [short, long].includes(flag));
}

function flagsOf({ options }: Command): Candidate[] {
  const flags = options.flatMap(({ long, description }): Candidate[] => (long ? [[long, description]] : []));
  return [...flags, ["--help", "display help for command"]];
}

async function valuesAt(position: Position, sources: Sources): Promise<Candidate[] | "files"> {
  const { command, operands, option } = position;
  const input: Argument | Option | undefined = option ?? argumentAt(command, operands.length);
  const subcommands = option || operands.length > 0 ? null : command.createHelp().visibleCommands(command);
  const commands = (subcommands ?? [])
    .filter((each) => each.name() !== "help")
    .map((each): Candidate => [each.name(), each.description()]);
  if (subcommands && takesListWord(command)) commands.push(["list", command.description()]);
  if (input === undefined) return commands;
  if (["file", "dir"].includes(placeholderOf(input))) return "files";
  const takes = nameInputOf(command, input);
  const all = takes ? await sources.loadFleet(command) : [];
  const values = input.argChoices ?? (takes ? namesFor(all, position, takes) : []);
  return [...commands, ...values.map((value): Candidate => [value])];
}

/** A short name is offered only once the typed word has ruled out the full one, so that nothing is listed twice. */
function namesFor(
  all: readonly FleetObject[],
  { command, operands, current }: Position,
  takes: NameInput,
): string[] {
  const scope = objectsInScope(all, takes, { command, first: operands[0] ?? "" });
  const objects = scope.filter(({ kind }) => takes.kinds.includes(kind));
  const names = objects.map((object) => {
    const spelled = takes.spell(object, all);
    const isShort = () => resolveName(scope, object.name, takes.kinds).every((found) => found === object);
    const others = [spelled.replace(":", "/"), spelled.replace("/", ":")];
    return (
      [spelled, ...others].find((name) => name.startsWith(current)) ??
      (object.name.startsWith(current) && isShort() ? object.name : spelled)
    );
  });
  const isRuleTarget = takes.isLocal && takes.kinds.includes("rule");
  return [...new Set([...(isRuleTarget ? ["all"] : []), ...names])];
}
