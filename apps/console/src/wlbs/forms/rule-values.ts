/** Converts a port rule, with its probe and weights, between the fleet file and form values. Defaults are not written. */
import { type Field, findName, onlyFields, policyFields, readFields } from "@bulkhead/core/fleet";
import { clusterFields, commonPorts, overlaps, portText, ruleFields, ruleShape } from "@bulkhead/core/wlbs";
import {
  entriesAt,
  mapAt,
  type PlainMap,
  plainAt,
  textAt,
  unlessEmpty,
} from "../../fleet-file/plain-data.ts";
import { toFieldText } from "../../forms/field-text.ts";
import { type Settings, toFileValues, toFormValues } from "../../forms/settings.ts";
import { type ValidationResult, validateField, validateObject } from "../../forms/validators.ts";

export interface RuleValues {
  name: string;
  settings: Settings;
  /** A kind of probe, or "none". */
  probeKind: string;
  /** The settings of each kind. */
  probes: Settings;
  /** In the order of the hosts, because form paths cannot contain the dots of a host name. */
  weights: string[];
  priorities: string[];
}

const ruleSettings = policyFields(ruleFields, "probe", "hooks");

export const probeKinds: readonly Field[] = onlyFields(ruleFields, "probe").flatMap(({ fields }) => fields);

const defaultWeight = 50;

/** A cluster without `rules` has the default rule. */
export function rulesOf(cluster: PlainMap): PlainMap {
  return mapAt(plainAt(cluster, "rules") ?? onlyFields(clusterFields, "rules")[0]?.fallback);
}

/** Most services use TCP, and without a probe a broken server would keep its clients. */
export const newRule: PlainMap = { protocol: "tcp", probe: { tcp: {} } };

export function ruleValues(name: string, rule: PlainMap, cluster: PlainMap): RuleValues {
  const hosts = entriesAt(cluster, "hosts");
  const listed = (field: string, host: string) =>
    textAt(rule, field, findName(Object.keys(mapAt(rule, field)), host) ?? host);
  return {
    name,
    settings: toFormValues(ruleSettings, rule),
    probeKind: Object.keys(mapAt(rule, "probe"))[0] ?? "none",
    probes: toFormValues(probeKinds, mapAt(rule, "probe")),
    weights: hosts.map(([host]) => listed("weights", host) || String(defaultWeight)),
    priorities: hosts.map(([host, values]) => listed("priorities", host) || textAt(values, "id")),
  };
}

/** The settings that have an effect only in one filtering mode. */
const modeOf: Readonly<Record<string, string>> = {
  affinity: "multiple",
  affinityTimeoutMin: "multiple",
  failback: "single",
};

export function appliesInMode({ name }: Field, mode: unknown): boolean {
  return (modeOf[name] ?? mode) === mode;
}

/** Converts form values to fleet file keys, with undefined for omitted keys. */
export function ruleFile(values: RuleValues, cluster: PlainMap): PlainMap {
  const { settings, probeKind } = values;
  const { mode } = settings;
  const hosts = entriesAt(cluster, "hosts");
  const weights = hosts.map(([host], i) => [host, Number(values.weights[i])] as const);
  const priorities = hosts.map(([host], i) => [host, Number(values.priorities[i])] as const);
  const hasOwnPriorities = hosts.some(([, host], i) => Number(textAt(host, "id")) !== priorities[i]?.[1]);
  const kinds = probeKinds.filter(({ name }) => name === probeKind);
  return {
    ...toFileValues(
      ruleSettings.filter((field) => appliesInMode(field, mode)),
      settings,
    ),
    weights:
      mode === "multiple"
        ? unlessEmpty(Object.fromEntries(weights.filter(([, weight]) => weight !== defaultWeight)))
        : undefined,
    priorities: mode === "single" && hasOwnPriorities ? Object.fromEntries(priorities) : undefined,
    probe:
      kinds.length === 0 || mode === "disabled"
        ? undefined
        : { [probeKind]: toFileValues(kinds, values.probes)[probeKind] ?? {} },
  };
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
