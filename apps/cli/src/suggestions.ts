/** "Did you mean" hints for mistyped commands, options, choices and names. They are only shown, never run. */
import { mscsVerbs, pairCommandSpec } from "@bulkhead/core/fields";
import { closestNames, didYouMean, isSameName, shellWord } from "@bulkhead/core/fleet";
import { type FleetObject, fullName, kindLabels, resolveName } from "@bulkhead/core/names";
import type { Command } from "commander";
import { isPortTarget, objectsInScope } from "./fleet-names.ts";
import { argumentAt, commandPath, everyKind, nameInputOf } from "./name-arguments.ts";

/** Replaces Commander's hints, which are too loose: they suggest `stop` for `show`. */
export function addUsageHints(command: Command, topLevel: () => readonly Command[]): void {
  command.showSuggestionAfterError(false).configureOutput({
    outputError: (message, write) => write(withUsageHint(message, command, topLevel)),
  });
}

function withUsageHint(message: string, command: Command, topLevel: () => readonly Command[]): string {
  const [word = ""] = command.args;
  // A command that also runs without a subcommand takes a mistyped one for an argument.
  const isExcess = message.startsWith("error: too many arguments") && command.commands.length > 0;
  const error =
    isExcess && command.registeredArguments.length === 0 ? `error: unknown command '${word}'\n` : message;
  const [, flag] = /^error: unknown option '(-[^=']+)/.exec(error) ?? [];
  const [, value, choices = ""] = /'([^']*)' is invalid.*Allowed choices are (.*)\.$/m.exec(error) ?? [];
  const flags = ["--help", ...command.options.flatMap(({ long }) => long ?? [])];
  const hint = didYouMean([
    ...(isExcess || error.startsWith("error: unknown command") ? commandsLike(word, command, topLevel) : []),
    ...(flag === undefined ? [] : wordsLike(flag, flags)),
    ...(value === undefined ? [] : wordsLike(value, choices.split(", "))),
  ]);
  return hint === null ? error : `${error}${hint}\n`;
}

/** Words that differ by a typo, or else words that it abbreviates. */
function wordsLike(written: string, words: readonly string[]): string[] {
  const close = closestNames(words, written);
  const isAbbreviation = close.length === 0 && written.replace(/^-+/, "").length >= 3;
  return isAbbreviation ? words.filter((word) => word.startsWith(written)).slice(0, 3) : close;
}

/** Synonyms of each command, from other tools and common guesses. */
const guessesByParent = new Map<string, Record<string, string>>(
  Object.entries<Record<string, string>>({
    bulkhead: {
      status: "list ls services",
      "status --watch": "top watch monitor",
      show: "describe get inspect info",
      move: "failover switchover",
      "nodes add NODE": "add join scale",
      "nodes token": "enroll",
      "nodes replace NODE": "replace",
      "maintain NODE": "drain cordon",
      "maintain NODE --done": "undrain uncordon unmaintain",
      silence: "mute",
      "silence end NAME": "unsilence unmute",
    },
    nodes: {
      token: "enroll",
      add: "join",
      revoke: "remove delete rm",
      "bulkhead maintain NODE": "drain cordon",
      "bulkhead maintain NODE --done": "undrain uncordon",
    },
    wlbs: {
      "start (for a host)": "undrain undrainstop unstop uncordon online",
      "enable (for a port rule)": "undrain undisable",
      "bulkhead status --watch": "top watch",
      resume: "unsuspend unpause",
      "bulkhead nodes add NODE": "add add-host join",
    },
    mscs: Object.fromEntries(
      mscsVerbs.map(pairCommandSpec).map(({ command, synonyms = [] }) => [command, synonyms.join(" ")]),
    ),
  }),
);

function guessedCommands(word: string, parent: Command): string[] {
  const guesses = Object.entries(guessesByParent.get(parent.name()) ?? {});
  return guesses.filter(([, words]) => words.split(" ").includes(word)).map(([command]) => command);
}

/** Also finds a command that was typed at the wrong level, as in `bulkhead drainstop`. */
function commandsLike(word: string, parent: Command, topLevel: () => readonly Command[]): string[] {
  const siblings = parent
    .createHelp()
    .visibleCommands(parent)
    .flatMap((command) => [command.name(), ...command.aliases()]);
  const others = [
    ...parent.commands.flatMap(({ commands }) => commands),
    ...(parent.parent ? topLevel() : []),
  ];
  const linesOf = (names: readonly string[]): string[] =>
    others
      .filter((command) => command !== parent && names.includes(command.name()))
      .map((command) => ["bulkhead", ...commandPath(command)].join(" "))
      .slice(0, 3);
  const otherNames = others.map((command) => command.name());
  const bestFirst = [
    guessedCommands(word, parent),
    linesOf([word]),
    wordsLike(word, siblings),
    // A typo and the wrong level at once are unlikely in a short word, which is close to unrelated commands.
    word.length > 4 ? linesOf(closestNames(otherNames, word)) : [],
  ];
  return bestFirst.find((found) => found.length > 0) ?? [];
}

/** A hint for a failed command that was given a name that the fleet doesn't have. */
export async function nameHint(
  command: Command,
  loadFleet: () => Promise<FleetObject[]>,
): Promise<string | null> {
  const given = [
    ...command.args.map((value, index) => ({ value, input: argumentAt(command, index) })),
    ...command.options.flatMap((input) =>
      [command.getOptionValue(input.attributeName()) as unknown].flat().map((value) => ({ value, input })),
    ),
  ];
  const suspects = given.flatMap(({ value, input }) => {
    const takes = input && nameInputOf(command, input);
    return takes && typeof value === "string" && !isPortTarget(takes, value) ? [{ value, takes }] : [];
  });
  const all = suspects.length === 0 ? [] : await loadFleet();
  for (const { value, takes } of suspects) {
    const scope = objectsInScope(all, takes, { command, first: command.args[0] ?? "" });
    if (resolveName(scope, value, takes.kinds).length > 0) continue;
    const [other, second] = resolveName(all, value, everyKind);
    if (other && !second) return otherKindText(other);
    const objects = scope.filter(({ kind }) => takes.kinds.includes(kind));
    const names = objects.flatMap((object) => [takes.spell(object, all), fullName(object), object.name]);
    const hint = didYouMean(correctionsOf(value, names));
    if (hint !== null) return hint;
  }
  return null;
}

function otherKindText(object: FleetObject): string {
  const { kind, name, cluster } = object;
  const place = cluster === null || kind === "cluster" || kind === "pair" ? "" : ` in ${cluster}`;
  return `${name} is a ${kindLabels[kind]}${place}. To see it, run: bulkhead show ${shellWord(fullName(object))}`;
}

const partsOf = (name: string): string[] => name.split(/[:/]/);

/** Corrects the first unknown part of a name such as `data:sql/ip`, and keeps the rest. */
function correctionsOf(value: string, names: string[]): string[] {
  let matching = names.map(partsOf);
  let offset = 0;
  for (const [index, part] of partsOf(value).entries()) {
    const known = matching.flatMap((parts) => parts[index] ?? []);
    matching = matching.filter((parts) => isSameName(parts[index] ?? "", part));
    if (matching.length === 0) {
      const [before, after] = [value.slice(0, offset), value.slice(offset + part.length)];
      return part === "" ? [] : wordsLike(part, [...new Set(known)]).map((name) => before + name + after);
    }
    offset += part.length + 1;
  }
  return [];
}
