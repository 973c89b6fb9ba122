/** Converts a pair between the fleet file and form values. */

import {
  entriesAt,
  isPlainMap,
  listAt,
  mapAt,
  type Plain,
  type PlainMap,
  textAt,
} from "@bulkhead/core/draft/plain-data";
import { onlyFields, policyFields, protectedField } from "@bulkhead/core/fleet";
import { pairFields } from "@bulkhead/core/mscs";
import { parametersText, parseParameters } from "../../forms/field-text.ts";
import { type Settings, toFileValues, toFormValues } from "../../forms/settings.ts";

/** `engine` is set by adoption, and fencing and the timing have their own controls. */
export const pairSettings = [...policyFields(pairFields, "engine", "fencing", "tokenMs"), protectedField];
export const tokenSettings = onlyFields(pairFields, "tokenMs");

interface FenceDeviceValues {
  /** Empty for no device. */
  agent: string;
  /** NAME=VALUE lines for both nodes, the first node and the second node. */
  all: string;
  first: string;
  second: string;
}

export interface PairValues {
  name: string;
  first: string;
  second: string;
  /** Empty for no witness. */
  witness: string;
  networks: { name: string; subnet: string; role: string }[];
  /** In the order in which they are tried. There is always at least one. */
  fenceDevices: FenceDeviceValues[];
  hasWatchdog: boolean;
  /** Empty for the default. */
  watchdogDevice: string;
  /** A preset, or empty for the token timeout in `settings`. */
  timing: string;
  settings: Settings;
}

/** Converts a fleet file entry to form values. An empty object yields a new pair. */
export function pairValues(name: string, file: PlainMap): PairValues {
  const [first = "", second = ""] = listAt(file, "nodes");
  const fencing = mapAt(file, "fencing");
  const fallbacks = Array.isArray(fencing["fallbacks"]) ? fencing["fallbacks"].filter(isPlainMap) : [];
  return {
    name,
    first,
    second,
    witness: textAt(file, "witness"),
    networks: entriesAt(file, "networks").map(([network, values]) => ({
      name: network,
      subnet: textAt(values, "subnet"),
      role: textAt(values, "role") || "both",
    })),
    fenceDevices: [fencing, ...fallbacks].map((device) => ({
      agent: textAt(device, "agent"),
      all: parametersText(mapAt(device, "parameters")),
      first: parametersText(mapAt(device, "nodes", first)),
      second: parametersText(mapAt(device, "nodes", second)),
    })),
    hasWatchdog: fencing["watchdog"] === true,
    watchdogDevice: textAt(fencing, "watchdogDevice"),
    timing: textAt(file, "timing"),
    settings: toFormValues([...pairSettings, ...tokenSettings], file),
  };
}

/** Converts form values to fleet file keys, with undefined for omitted keys. Groups are left alone. */
export function pairFile(values: PairValues): PlainMap {
  return {
    nodes: [values.first, values.second],
    networks:
      values.networks.length === 0
        ? undefined
        : Object.fromEntries(
            values.networks.map(({ name, subnet, role }) => [
              name,
              { subnet: subnet.trim(), role: role === "both" ? undefined : role },
            ]),
          ),
    witness: values.witness || undefined,
    ...(values.timing ? { timing: values.timing } : toFileValues(tokenSettings, values.settings)),
    fencing: fencingFile(values),
    ...toFileValues(pairSettings, values.settings),
  };
}

function fencingFile(values: PairValues): Plain | undefined {
  const { fenceDevices, hasWatchdog, watchdogDevice } = values;
  const [first, ...fallbacks] = fenceDevices
    .filter(({ agent }) => agent.trim() !== "")
    .map((device) => fenceDeviceFile(device, values));
  if (first === undefined && !hasWatchdog) return undefined;
  return {
    ...first,
    fallbacks: fallbacks.length > 0 ? fallbacks : undefined,
    watchdog: hasWatchdog || undefined,
    watchdogDevice: (hasWatchdog && watchdogDevice.trim()) || undefined,
  };
}

function fenceDeviceFile(device: FenceDeviceValues, { first, second }: PairValues): PlainMap {
  const all = parseParameters(device.all);
  const each = { [first]: parseParameters(device.first), [second]: parseParameters(device.second) };
  const withParameters = Object.entries(each).filter(([, parameters]) => Object.keys(parameters).length > 0);
  return {
    agent: device.agent.trim(),
    parameters: Object.keys(all).length > 0 ? all : undefined,
    nodes: withParameters.length > 0 ? Object.fromEntries(withParameters) : undefined,
  };
}
