/** The names in the fleet that an argument or option accepts, derived from its placeholder. For completion and "did you mean". */
import type { FleetSnapshot } from "@bulkhead/api";
import { isSameName } from "@bulkhead/core/fleet";
import type { Argument, Command, Option } from "commander";
import type { Session } from "./session.ts";

/** `first` is the command's first argument, which narrows the others to its cluster or pair. */
export type NameList = (fleet: FleetSnapshot, first: string) => string[];

type Pair = FleetSnapshot["mscs"][number];

const names = (all: readonly { name: string }[]): string[] => all.map(({ name }) => name);
const groupsOf = ({ groups }: Pair): string[] => names(groups);
const nodesOf = ({ nodes }: Pair): string[] => names(nodes);
const resourcesOf = ({ groups }: Pair): string[] =>
  groups.flatMap((group) => group.resources.map(({ name }) => `${group.name}/${name}`));

function qualified(partsOf: (pair: Pair) => string[]): NameList {
  return ({ mscs }) => mscs.flatMap((pair) => partsOf(pair).map((part) => `${pair.name}:${part}`));
}

function inFirstPair(partsOf: (pair: Pair) => string[]): NameList {
  return ({ mscs }, first) => mscs.filter(({ name }) => isSameName(name, clusterOf(first))).flatMap(partsOf);
}

const clusterOf = (argument: string): string => argument.split(":")[0] ?? "";

const byPlaceholder: Record<string, NameList> = {
  cluster: ({ wlbs }) => names(wlbs),
  "cluster[:host]": ({ wlbs }) =>
    wlbs.flatMap(({ name, hosts }) => [name, ...hosts.map(({ node }) => `${name}:${node}`)]),
  target: ({ wlbs }, first) => [
    "all",
    ...wlbs
      .filter(({ name }) => isSameName(name, clusterOf(first)))
      .flatMap(({ rules }) => rules.map(({ startPort }) => `all:${startPort}`)),
  ],
  pair: ({ mscs }) => names(mscs),
  "pair:group": qualified(groupsOf),
  "pair:group/resource": qualified(resourcesOf),
  "pair:node": qualified(nodesOf),
  "node of pair": inFirstPair(nodesOf),
  group: inFirstPair(groupsOf),
  "group/resource": inFirstPair(resourcesOf),
  node: ({ nodes }) => names(nodes),
  service: ({ services }) => services.map(({ id }) => id),
};

/** Placeholders that mean something else in one command. Each pattern is matched against "COMMAND [OPTION] PLACEHOLDER". */
const exceptions: readonly [RegExp, string][] = [
  [/^status name$/, "service|cluster|pair"],
  [/^(doctor|drill) name$/, "service|cluster|pair|node"],
  [/^nodes (?!token)\S+ name$/, "node"],
  [/^work \S+ name$/, "node|cluster|pair"],
  [/ --(only|cluster) names?$/, "cluster|pair"],
  [/^mscs \S+ --\S+ node$/, "node of pair"],
  [/^patch .*cluster/, "cluster|pair|node"],
];

/** For example `file` for `--ca <file>`. */
export function placeholderOf(input: Argument | Option): string {
  return "flags" in input ? (/[<[](.*?)(\.\.\.)?[>\]]$/.exec(input.flags)?.[1] ?? "") : input.name();
}

/** The words after `bulkhead` that select this command. */
export function commandPath(command: Command): string[] {
  return command.parent ? [...commandPath(command.parent), command.name()] : [];
}

/** Null if the input is not a name in the fleet. */
export function nameListFor(command: Command, input: Argument | Option): NameList | null {
  const placeholder = placeholderOf(input);
  const key = [...commandPath(command), ...("flags" in input ? [input.long] : []), placeholder].join(" ");
  const kinds = exceptions.find(([pattern]) => pattern.test(key))?.[1] ?? placeholder;
  const lists = kinds.split("|").flatMap((kind) => byPlaceholder[kind] ?? []);
  if (lists.length === 0) return null;
  return (fleet, first) => [...new Set(lists.flatMap((list) => list(fleet, first)))];
}

/** The argument at this position. A variadic one takes all that follow. */
export function argumentAt({ registeredArguments: all }: Command, index: number): Argument | undefined {
  return all[index] ?? all.find(({ variadic }) => variadic);
}

/** Null if the controller is unreachable or slow. A hint is not worth an error or a long wait. */
export async function fleetIfAvailable(session: Session): Promise<FleetSnapshot | null> {
  try {
    return await session.api().fleet.snapshot.query(undefined, { signal: AbortSignal.timeout(5_000) });
  } catch {
    return null;
  }
}
