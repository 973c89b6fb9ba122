/** Resolves the names on a command line before the command runs, so that every command accepts every spelling. */

import { parseRuleTarget } from "@bulkhead/core/fields";
import { findName, isSameName } from "@bulkhead/core/fleet";
import { type FleetObject, resolveName, whyUnusable } from "@bulkhead/core/names";
import type { Argument, Command, Option } from "commander";
import { Failure } from "./failure.ts";
import { argumentAt, commandPath, type NameInput, nameInputOf } from "./name-arguments.ts";
import type { Session } from "./session.ts";

export async function loadNames(
  session: Session,
  options: { signal?: AbortSignal } = {},
): Promise<FleetObject[]> {
  return await session.api().fleet.names.query(undefined, options);
}

/** Empty if the controller is unreachable or slow. A hint is not worth an error or a long wait. */
export function namesIfAvailable(session: Session): Promise<FleetObject[]> {
  return loadNames(session, { signal: AbortSignal.timeout(5_000) }).catch(() => []);
}

/** The objects that an input chooses from. `first` is the command's first argument. */
export function objectsInScope(
  all: readonly FleetObject[],
  { isLocal }: NameInput,
  { command, first }: { command: Command; first: string },
): readonly FleetObject[] {
  const argument = argumentAt(command, 0);
  const kinds = argument && nameInputOf(command, argument)?.kinds;
  if (!isLocal || !kinds) return all;
  const [owner] = resolveName(all, first, kinds);
  return all.filter(({ cluster }) => cluster === owner?.cluster);
}

/** Replaces each name by the spelling that its command expects. An unknown name stays, so that the controller reports and audits it. */
export async function resolveArguments(command: Command, load: () => Promise<FleetObject[]>): Promise<void> {
  let loaded: FleetObject[] | undefined;
  const resolve = async (value: unknown, input: Argument | Option): Promise<unknown> => {
    const takes = nameInputOf(command, input);
    if (takes === null) return value;
    if (Array.isArray(value)) {
      const resolved: unknown[] = [];
      for (const each of value) resolved.push(await resolve(each, input));
      return resolved;
    }
    if (typeof value !== "string" || isLiteral(command, takes, value)) return value;
    loaded ??= await load();
    const found = resolveName(
      objectsInScope(loaded, takes, { command, first: command.args[0] ?? "" }),
      value,
      takes.kinds,
    );
    const [only, other] = found;
    // Without a name, these commands list everything.
    const isOptional = !("flags" in input) && !input.required && !input.variadic;
    if (!only) return isOptional && isListWord(value) ? undefined : value;
    // The doctor covers all candidates.
    if (other && command.name() === "doctor") return value;
    const why = whyUnusable(value, found, takes.isLocal);
    if (why !== null) throw new Failure(why, { exitCode: 2, wantsHint: false });
    const spelled = takes.spell(only, loaded);
    return isSameName(spelled, value) ? value : spelled;
  };
  for (const [index, argument] of command.registeredArguments.entries())
    command.processedArgs[index] = await resolve(command.processedArgs[index], argument);
  for (const option of command.options) {
    const given: unknown = command.getOptionValue(option.attributeName());
    const resolved = await resolve(given, option);
    if (resolved !== given) command.setOptionValue(option.attributeName(), resolved);
  }
}

export const isListWord = (word: string | undefined): boolean => word === "list" || word === "ls";

export const isPortTarget = ({ kinds, isLocal, needsName }: NameInput, text: string): boolean =>
  isLocal === true && !needsName && kinds.includes("rule") && parseRuleTarget(text) !== null;

/** Whether the text has a meaning of its own, which a short name must not replace. */
function isLiteral(command: Command, takes: NameInput, text: string): boolean {
  if (isPortTarget(takes, text)) return true;
  const path = commandPath(command).join(" ");
  // It can be the name of an unused token, and must not select a node with that name and a domain.
  if (path === "nodes revoke") return /^[\w-]+$/.test(text);
  // The lab works without a controller, and the audit log outlives its objects.
  return /^(lab|audit) /.test(path) && !/^[\w-]+[:/][\w./-]+$/.test(text);
}

/** Picks a cluster or pair from a snapshot by its resolved name. */
export function deployed<T extends { name: string }>(all: readonly T[], name: string, what: string): T {
  const names = all.map((one) => one.name);
  const spelled = findName(names, name);
  const found = all.find((one) => one.name === spelled);
  if (found) return found;
  throw new Failure(`There is no ${what} ${name}. Known: ${names.join(", ") || "none"}.`);
}
