/** Where a secret is used, and how a reference to it is written into a form field. */
import type { SecretView } from "@bulkhead/api";
import { entriesAt, mapAt, type PlainMap } from "@bulkhead/core/draft/plain-data";
import { type Field, formatList, isSameName, mask } from "@bulkhead/core/fleet";
import { secretOnly } from "@bulkhead/core/mscs";
import { literalsIn, maskLiterals, secretReference, secretsUsedBy } from "@bulkhead/core/secrets";
import { parametersText, parseParameters, splitLines } from "../field-text.ts";

/** The fields that can refer to a secret: NAME=VALUE lines, one argument per line, or a command line. */
const namedSlots = ["parameters", "args", "command"] as const;
/** `value` is a field that has nothing but the reference. */
export type SecretSlot = (typeof namedSlots)[number] | "value";

export function isSecretOnly({ pattern }: Field): boolean {
  return pattern?.source === secretOnly.pattern.source;
}

export function secretSlotOf(field: Field): SecretSlot | undefined {
  if (isSecretOnly(field)) return "value";
  // The command of a probe or hook is a path, which cannot refer to a secret.
  return field.kind === "path" ? undefined : namedSlots.find((each) => each === field.name);
}

/** For example "fencing" and "sql/db". */
export function placesUsing(file: PlainMap, cluster: string, name: string): string[] {
  const places: [string, PlainMap][] = [
    ["fencing", { fencing: mapAt(file, "mscs", cluster, "fencing") }],
    ...entriesAt(file, "wlbs", cluster, "rules"),
    ...entriesAt(file, "mscs", cluster, "groups").flatMap(([group, values]): [string, PlainMap][] => [
      ...entriesAt(values, "resources").map(([key, part]): [string, PlainMap] => [`${group}/${key}`, part]),
      [`backups of ${group}`, { backup: mapAt(values, "backup") }],
    ]),
  ];
  return places.filter(([, part]) => secretsUsedBy(part).includes(name)).map(([place]) => place);
}

/** The secrets that a cluster can refer to. Its own take precedence over the fleet's. */
export function secretsFor(all: readonly SecretView[], cluster: string): Map<string, SecretView> {
  const own = all.filter((secret) => secret.cluster !== null && isSameName(secret.cluster, cluster));
  const shared = all.filter((secret) => secret.cluster === null);
  return new Map([...shared, ...own].map((secret) => [secret.name, secret]));
}

/** Null if no deployed cluster has an earlier value. */
export function pendingText({ name, version, usedBy }: SecretView): string | null {
  const behind = usedBy.filter((use) => use.version !== version).map(({ cluster }) => cluster);
  return behind.length === 0 ? null : `The new value of ${name} is not deployed to ${formatList(behind)} yet`;
}

export const deploymentEffect =
  "Change the password in the device or service, then apply the fleet file, unchanged or with a change to that cluster. This restarts the resources that use the secret. A fence device restarts no group.";

/** The first parameter whose value looks like a password. */
export function literalParameter(text: string): string | undefined {
  return Object.entries(parseParameters(text)).find(
    ([key, value]) => literalsIn({ parameters: { [key]: value } }).length > 0,
  )?.[0];
}

/** The position of the first password in a command line or in its arguments. */
function literalRange(slot: "args" | "command", text: string): [start: number, end: number] | null {
  const part = slot === "args" ? { args: text.split("\n") } : { command: text };
  const [literal] = literalsIn(part);
  if (literal === undefined) return null;
  const masked = Object.values(maskLiterals(part)).flat().join("\n");
  const start = text.indexOf(literal, masked.indexOf(mask));
  return start < 0 ? null : [start, start + literal.length];
}

export function hasLiteral(slot: SecretSlot, text: string): boolean {
  if (slot === "value") return false;
  return slot === "parameters" ? literalParameter(text) !== undefined : literalRange(slot, text) !== null;
}

/** Sets the parameter. In a command line or its arguments, it replaces a password, or else is appended. */
export function withSecret(slot: SecretSlot, text: string, use: { name: string; parameter: string }): string {
  const reference = secretReference(use.name);
  if (slot === "value") return reference;
  if (slot === "parameters") {
    // A line that is still being typed must not be rewritten.
    const lines = splitLines(text);
    const at = lines.findIndex((line) => line.split("=")[0]?.trim() === use.parameter);
    const line = parametersText({ [use.parameter]: reference });
    return (at < 0 ? [...lines, line] : lines.with(at, line)).join("\n");
  }
  const range = literalRange(slot, text);
  if (range) return text.slice(0, range[0]) + reference + text.slice(range[1]);
  const separator = text.trim() === "" || text.endsWith("=") ? "" : slot === "args" ? "\n" : " ";
  return text.trimEnd() + separator + reference;
}
