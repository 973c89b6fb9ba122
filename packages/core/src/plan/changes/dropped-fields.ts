/**
 * Finds the parts of the deployed fleet file that a new one leaves out or turns off, such as backups, a probe or a worker.
 *
 * It walks the schema, and takes every field for a service or a protection unless it is listed here. So a new field is covered
 * without a change to this file.
 */

import {
  defineMessages,
  type Field,
  formatList,
  getOwn,
  isRecord,
  isSameJson,
  type Message,
  optionFor,
  present,
  type Shape,
  writeFields,
  writtenDefault,
} from "../../fleet/index.ts";
import { fleetFields } from "../fleet-fields.ts";
import type { Intent, Removal } from "../types.ts";

/** Without these fields, Bulkhead uses a default that serves and protects as much. The same holds for numbers and parameters. */
const preferences: readonly string[] = [
  ["interface", "internetName", "clusterMac", "replaces", "filterIcmp", "forwardLocal", "timing"],
  ["weights", "priorities", "failback", "preferredOwners", "possibleOwners", "retryAfterS"],
  ["retainSuspended", "persistentState", "keepSettings", "reloadOnDrain", "unit", "uses"],
  ["dependsOn", "startsAfter", "runsWith", "apartFrom", "antiAffinity", "quickMount", "cloneId"],
  ["args", "host", "serverName", "database", "sockets", "observers", "server", "options"],
  ["binDir", "dataDir", "config", "configFile", "tlsName", "willReindex", "leaveBehind"],
].flat();

/** `removals.ts` reports the entries that these collections lose, with the effect on clients. */
const reportedElsewhere = ["wlbs", "mscs", "vips", "hosts", "rules", "nodes", "groups", "resources"];

const effects: Record<string, string> = {
  backup: "Bulkhead no longer takes or checks backups, and keeps the stored ones",
  clients: "this changes who may connect",
  sources: "this changes who may connect",
  workers: "its unit stops",
  probe: "the failures that only this probe finds go unnoticed",
  probes: "the failures that only these probes find go unnoticed",
  witness: "no third machine decides which node may serve",
  fencing: "a lost node is no longer reset",
  synchronous: "a failover can lose the last commits",
};

/** Where a value is in the file. */
interface Place {
  /** The names of its cluster and of the objects in it that contain the value, such as `["data", "sql"]`. */
  owner: readonly string[];
  /** The keys that lead from there to the value, such as `["backup", "s3"]`. */
  keys: readonly string[];
}

const keyOf = ({ keys }: Place): string => `"${keys.join(".")}"`;

function removal({ owner, keys }: Place, part: string, fact: string): Removal {
  const cluster = present(owner[0], "the cluster of a field");
  const id = owner.join("/");
  const effect = getOwn(effects, keys[0] === "workers" ? "workers" : keys.join("."));
  return {
    object: { kind: "fleet", name: `${id}: ${keys.join(".")}` },
    cluster,
    what: `${part} from ${id}`,
    text: `in this file, ${id} ${fact}${effect === undefined ? "" : `: ${effect}`}`,
  };
}

const say = defineMessages({
  dropped: (at: Place) => removal(at, keyOf(at), `has no ${keyOf(at)}`),
  "turned-off": (at: Place) => removal(at, keyOf(at), `has ${keyOf(at)} turned off`),
  items: (at: Place, lost: string[]) =>
    removal(
      at,
      `a part of ${keyOf(at)}`,
      `lacks ${formatList(lost.map((item) => `"${item}"`))} under ${keyOf(at)}`,
    ),
  fewer: (at: Place, before: number, after: number) =>
    removal(at, `a part of ${keyOf(at)}`, `has ${after} instead of ${before} ${keyOf(at)}`),
});

/** The deployed value and the new one, in their written form. */
type Values<Value = unknown> = readonly [before: Value, after: Value];
type Written = Record<string, unknown>;

export function droppedFields(before: Intent, after: Intent): Message<Removal>[] {
  const changed = (intent: Intent, other: Intent): Written =>
    writeFields(fleetFields, {
      wlbs: differing(intent.wlbs, other.wlbs),
      mscs: differing(intent.mscs, other.mscs),
    });
  return inObject(fleetFields, [changed(before, after), changed(after, before)], { owner: [], keys: [] });
}

function differing(clusters: Written, others: Written): Written {
  return Object.fromEntries(
    Object.entries(clusters).filter(([name, cluster]) => !isSameJson(cluster, getOwn(others, name) ?? null)),
  );
}

function inObject(fields: readonly Field[], [before, after]: Values<Written>, at: Place): Message<Removal>[] {
  return fields
    .filter(
      ({ name, kind }) => !preferences.includes(name) && !["number", "port", "parameters"].includes(kind),
    )
    .flatMap((field) => {
      // `probe` is a short form of `probes`.
      if (field.name === "probe") return [];
      const key = field.name === "probes" && before["probe"] ? "probe" : field.name;
      const values = [valueOf(field, before), valueOf(field, after)] as const;
      return inField(field, values, { ...at, keys: [...at.keys, key] });
    });
}

function valueOf(field: Field, parent: Written): unknown {
  if (field.name === "probes" && parent["probe"]) return [parent["probe"]];
  return parent[field.name] ?? writtenDefault(field);
}

const isEmpty = (value: unknown): boolean =>
  value === null || value === false || value === "" || (Array.isArray(value) && value.length === 0);

function inField(field: Field, [before, after]: Values, at: Place): Message<Removal>[] {
  if (isEmpty(before) || isSameJson(before, after)) return [];
  if (field.kind === "map") return inMap(field, [asObject(before), asObject(after)], at);
  if (reportedElsewhere.includes(field.name)) return [];
  if (isEmpty(after)) return [say(after === false ? "turned-off" : "dropped", at)];
  if (Array.isArray(before) && Array.isArray(after)) return inList(field, [before, after], at);
  return inPart(field, [before, after], at);
}

/** A short form, such as `true`, stands for an object with all its defaults. */
const asObject = (value: unknown): Written => (isRecord(value) ? value : {});

function inPart(shape: Shape, [before, after]: Values, at: Place): Message<Removal>[] {
  const { fields } = optionFor(shape, before) ?? shape;
  return fields ? inObject(fields, [asObject(before), asObject(after)], at) : [];
}

/** An object in a list has no name, so an edited one counts as the same. */
function inList(field: Field, [before, after]: Values<unknown[]>, at: Place): Message<Removal>[] {
  if (field.item?.fields)
    return after.length < before.length ? [say("fewer", at, before.length, after.length)] : [];
  const words = (item: unknown): string => String(item).trim().replaceAll(/\s+/g, " ");
  const kept = new Set(after.map(words));
  const lost = before.map(words).filter((item) => !kept.has(item));
  return lost.length > 0 ? [say("items", at, lost)] : [];
}

function inMap(field: Field, [before, after]: Values<Written>, at: Place): Message<Removal>[] {
  const { item } = field;
  const added = Object.keys(after).filter((name) => !Object.hasOwn(before, name));
  return Object.entries(before).flatMap(([name, old]) => {
    const successor = Object.hasOwn(after, name)
      ? name
      : added.find((other) => isRenamed(field, [old, after[other]]));
    if (successor === undefined)
      return reportedElsewhere.includes(field.name)
        ? []
        : say("dropped", { ...at, keys: [...at.keys, name] });
    return item ? inPart(item, [old, after[successor]], { owner: [...at.owner, successor], keys: [] }) : [];
  });
}

/** An entry under another name is the same one if its required fields are, such as a rule's ports or a worker's unit. */
function isRenamed({ item }: Field, [before, after]: Values): boolean {
  const required = item?.fields?.filter(({ isRequired }) => isRequired) ?? [];
  return (
    required.length > 0 &&
    required.every(({ name }) => isSameJson(asObject(before)[name], asObject(after)[name]))
  );
}
