/** Which kinds of object an argument or option takes, derived from its placeholder. Resolution, completion and hints all use it. */
import {
  type FleetObject,
  fullName,
  nodeKinds,
  type ObjectKind,
  placeKinds,
  serviceKinds,
  uniqueName,
} from "@bulkhead/core/names";
import type { Argument, Command, Option } from "commander";

export interface NameInput {
  /** If two have the same full name, the earlier kind wins. */
  kinds: readonly ObjectKind[];
  /** The spelling that the command and the API of every release understand. */
  spell(object: FleetObject, all: readonly FleetObject[]): string;
  /** It must belong to the cluster or pair of the first argument. */
  isLocal?: true;
  /** For a port rule: the command does not understand `VIP:PORT`, so that is resolved too. */
  needsName?: true;
}

const plain = ({ name }: FleetObject): string => name;
const unique: NameInput["spell"] = (object, all) => uniqueName(all, object);
const qualified = ({ kind, name, cluster }: FleetObject): string =>
  kind === "cluster" || kind === "pair" ? name : `${cluster}:${name}`;

const machines = [...placeKinds, ...nodeKinds];
export const everyKind: readonly ObjectKind[] = [...machines, ...serviceKinds, "resource"];
export const restartKinds: readonly ObjectKind[] = ["cluster", "host", "rule", "worker"];

const byPlaceholder = new Map<string, NameInput>(
  Object.entries({
    cluster: { kinds: ["cluster"], spell: qualified },
    "cluster[:host]": { kinds: ["cluster", "host"], spell: qualified },
    target: { kinds: ["rule", "worker"], spell: (rule) => rule.target ?? rule.name, isLocal: true },
    pair: { kinds: ["pair"], spell: qualified },
    "pair:group": { kinds: ["group"], spell: qualified },
    "pair:group/resource": { kinds: ["resource"], spell: qualified },
    "pair:node": { kinds: ["pairNode"], spell: qualified },
    group: { kinds: ["group"], spell: plain, isLocal: true },
    "group/resource": { kinds: ["resource"], spell: plain, isLocal: true },
    node: { kinds: nodeKinds, spell: plain },
    service: { kinds: serviceKinds, spell: fullName },
  } satisfies Record<string, NameInput>),
);

/** Placeholders that mean something else in one command. Each pattern is matched against "COMMAND [OPTION] PLACEHOLDER". */
const exceptions: readonly [RegExp, NameInput][] = [
  [/^status name$/, { kinds: [...placeKinds, ...serviceKinds], spell: fullName }],
  [/^show name$/, { kinds: everyKind, spell: unique }],
  [/^(doctor|drill) name$/, { kinds: [...machines, ...serviceKinds], spell: unique }],
  [/^restart name$/, { kinds: restartKinds, spell: unique }],
  [/^wlbs set-unit rule$/, { kinds: ["rule"], spell: fullName, isLocal: true, needsName: true }],
  [/^move service$/, { kinds: ["group", "worker"], spell: qualified }],
  [/^database \S+ service$/, { kinds: ["group"], spell: fullName }],
  [/^nodes (?!token)\S+ name$/, { kinds: nodeKinds, spell: plain }],
  [/^(silence|work)( \S+)? name$|^support-bundle cluster/, { kinds: machines, spell: plain }],
  [/ --(only|cluster) names?$/, { kinds: placeKinds, spell: plain }],
  [/^move --to node$/, { kinds: ["pairNode", "host"], spell: plain, isLocal: true }],
  [/^mscs \S+ --\S+ node$/, { kinds: ["pairNode"], spell: plain, isLocal: true }],
  [/^patch .*cluster/, { kinds: machines, spell: unique }],
  [/^audit \S+ --object name$/, { kinds: everyKind, spell: plain }],
];

/** Null if the input is not a name in the fleet. */
export function nameInputOf(command: Command, input: Argument | Option): NameInput | null {
  const placeholder = placeholderOf(input);
  const key = [...commandPath(command), ...("flags" in input ? [input.long] : []), placeholder].join(" ");
  const exception = exceptions.find(([pattern]) => pattern.test(key))?.[1];
  const parts = placeholder.split("|").flatMap((part) => byPlaceholder.get(part) ?? []);
  return exception ?? (parts[0] ? { ...parts[0], kinds: parts.flatMap(({ kinds }) => kinds) } : null);
}

/** For example `file` for `--ca <file>`. */
export function placeholderOf(input: Argument | Option): string {
  return "flags" in input ? (/[<[](.*?)(\.\.\.)?[>\]]$/.exec(input.flags)?.[1] ?? "") : input.name();
}

/** The words after `bulkhead` that select this command. */
export function commandPath(command: Command): string[] {
  return command.parent ? [...commandPath(command.parent), command.name()] : [];
}

/** The argument at this position. A variadic one takes all that follow. */
export function argumentAt({ registeredArguments: all }: Command, index: number): Argument | undefined {
  return all[index] ?? all.find(({ variadic }) => variadic);
}
