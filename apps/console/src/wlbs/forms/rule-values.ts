/** Converts a port rule, with its probes, hooks and weights, between the fleet file and form values. Defaults are not written. */

import {
  entriesAt,
  mapAt,
  omitUndefined,
  type Plain,
  type PlainMap,
  plainAt,
  textAt,
  unlessEmpty,
} from "@bulkhead/core/draft/plain-data";
import { type Field, findName, onlyFields, policyFields, readFields } from "@bulkhead/core/fleet";
import { commonPorts, hookFields, overlaps, portText, ruleFields, ruleShape } from "@bulkhead/core/wlbs";
import { withOutput } from "../../forms/edit.ts";
import { toFieldText } from "../../forms/field-text.ts";
import { type Settings, toFileValues, toFormValues } from "../../forms/settings.ts";
import { type ValidationResult, validateField, validateObject } from "../../forms/validators.ts";

/** A probe or a hook. */
interface Entry {
  /** For a probe, the settings of each kind. */
  settings: Settings;
  /** The entry as the file has it, in JSON. */
  written: string;
}

interface ProbeEntry extends Entry {
  /** A kind of probe, or "none". */
  kind: string;
}

export interface RuleValues {
  name: string;
  settings: Settings;
  /** At least one. */
  probes: ProbeEntry[];
  /** The file has `probes`, which stays a list even with one entry. */
  hasProbeList: boolean;
  hooks: Entry[];
  /** In the order of the hosts, because form paths cannot contain the dots of a host name. */
  weights: string[];
  priorities: string[];
}

const ruleSettings = policyFields(ruleFields, "probe", "hooks");

export const probeKinds: readonly Field[] = onlyFields(ruleFields, "probe").flatMap(({ fields }) => fields);

const defaultWeight = 50;

/** Most services use TCP, and without a probe a broken server would keep its clients. */
export const newRule: PlainMap = { protocol: "tcp", probe: { tcp: {} } };

export function probeEntry(probe: PlainMap): ProbeEntry {
  const kind = Object.keys(probe)[0] ?? "none";
  return { kind, settings: toFormValues(probeKinds, probe), written: JSON.stringify(probe) };
}

export function hookEntry(hook: PlainMap): Entry {
  return { settings: toFormValues(hookFields, hook), written: JSON.stringify(hook) };
}

function mapsAt(rule: PlainMap, field: string): PlainMap[] {
  const list = plainAt(rule, field);
  return Array.isArray(list) ? list.map((item: Plain) => mapAt(item)) : [];
}

export function probesAt(rule: PlainMap): PlainMap[] {
  const listed = mapsAt(rule, "probes");
  return listed.length > 0 ? listed : [mapAt(rule, "probe")];
}

const valueFor = (map: PlainMap, host: string): string =>
  textAt(map, findName(Object.keys(map), host) ?? host);

/** The priorities of a rule or worker, in the order of the hosts. */
export function priorityValues(service: PlainMap, cluster: PlainMap): string[] {
  return entriesAt(cluster, "hosts").map(
    ([host, values]) => valueFor(mapAt(service, "priorities"), host) || textAt(values, "id"),
  );
}

/** Undefined if the priorities are the host IDs. */
export function prioritiesFile(values: readonly string[], cluster: PlainMap): PlainMap | undefined {
  const hosts = entriesAt(cluster, "hosts");
  const hasOwn = hosts.some(([, host], i) => Number(textAt(host, "id")) !== Number(values[i]));
  return hasOwn ? Object.fromEntries(hosts.map(([host], i) => [host, Number(values[i])])) : undefined;
}

export function ruleValues(name: string, rule: PlainMap, cluster: PlainMap): RuleValues {
  const hosts = entriesAt(cluster, "hosts");
  return {
    name,
    settings: toFormValues(ruleSettings, rule),
    probes: probesAt(rule).map(probeEntry),
    hasProbeList: plainAt(rule, "probes") !== undefined,
    hooks: mapsAt(rule, "hooks").map(hookEntry),
    weights: hosts.map(([host]) => valueFor(mapAt(rule, "weights"), host) || String(defaultWeight)),
    priorities: priorityValues(rule, cluster),
  };
}

/** The settings that have an effect only in one filtering mode. */
const modeOf: Readonly<Record<string, string>> = {
  affinity: "multiple",
  affinityTimeoutMin: "multiple",
  failback: "single",
  forwardLocal: "single",
};

export function appliesInMode({ name }: Field, mode: unknown): boolean {
  return (modeOf[name] ?? mode) === mode;
}

/** Converts form values to fleet file keys, with undefined for omitted keys. */
export function ruleFile(values: RuleValues, cluster: PlainMap): PlainMap {
  const { settings } = values;
  const { mode } = settings;
  const hosts = entriesAt(cluster, "hosts");
  const weights = hosts.map(([host], i) => [host, Number(values.weights[i])] as const);
  const probes = mode === "disabled" ? [] : probesFile(values.probes);
  const isList = probes.length > (values.hasProbeList ? 0 : 1);
  const hooks = values.hooks.map((hook) =>
    entryFile(hook, hookEntry, (each) => toFileValues(hookFields, each.settings)),
  );
  return {
    ...toFileValues(
      ruleSettings.filter((field) => appliesInMode(field, mode)),
      settings,
    ),
    weights:
      mode === "multiple"
        ? unlessEmpty(Object.fromEntries(weights.filter(([, weight]) => weight !== defaultWeight)))
        : undefined,
    priorities: mode === "single" ? prioritiesFile(values.priorities, cluster) : undefined,
    probe: isList ? undefined : probes[0],
    probes: isList ? probes : undefined,
    hooks: hooks.length > 0 ? hooks : undefined,
  };
}

/** A list is written as a whole, so this keeps what the form cannot express, such as an empty argument, unless it was edited. */
function entryFile<E extends Entry>(
  entry: E,
  read: (written: PlainMap) => E,
  write: (entry: E) => PlainMap,
): PlainMap {
  const written = JSON.parse(entry.written) as PlainMap;
  const output = { before: write(read(written)), now: write(entry) };
  return mapAt(omitUndefined(withOutput({ entry: written }, ["entry"], output)), "entry");
}

/** The form asks for `whenAllFail` only in the first probe, because all must have the same. */
function probesFile(entries: readonly ProbeEntry[]): PlainMap[] {
  const chosen = entries.filter(({ kind }) => kind !== "none");
  const ownOf = ({ kind, settings }: ProbeEntry) => settings[kind] as Settings;
  const whenAllFail = chosen[0] && ownOf(chosen[0])["whenAllFail"];
  const write = ({ kind, settings }: ProbeEntry): PlainMap =>
    kind === "none" ? {} : { [kind]: toFileValues(probeKinds, settings)[kind] ?? {} };
  return chosen.map((entry) =>
    entryFile({ ...entry, settings: { [entry.kind]: { ...ownOf(entry), whenAllFail } } }, probeEntry, write),
  );
}

/** Throws the first error that involves several of the rule's fields. */
export function checkRule(rule: PlainMap): PlainMap {
  const result = validateObject(ruleShape, rule);
  if (result !== true) throw new Error(result);
  return rule;
}

const scopeFields = onlyFields(ruleFields, "vip", "ports", "protocol");

/** The traffic that a rule covers, or null if its fields are invalid. */
function scopeOf(settings: Settings) {
  const isValid = scopeFields.every(
    (field) => validateField(field, toFieldText(settings[field.name])) === true,
  );
  return isValid ? readFields(scopeFields, toFileValues(scopeFields, settings)) : null;
}

/** Reports the first of the other rules that covers some of the same traffic. */
export function validateOverlap(settings: Settings, others: readonly [string, PlainMap][]): ValidationResult {
  const own = scopeOf(settings);
  for (const [name, rule] of others) {
    const other = scopeOf(toFormValues(scopeFields, rule));
    const [common] = own && other && overlaps(own, other) ? commonPorts(own, other) : [];
    if (common)
      return `Rule ${name} already covers ${portText(common)}. Choose other ports, or change that rule first.`;
  }
  return true;
}

/** The usual name for a cluster's first rule. */
export function firstRuleName(settings: Settings): string {
  const port = scopeOf(settings)?.startPort;
  return port === 80 ? "http" : port === 443 ? "https" : `port-${port}`;
}
