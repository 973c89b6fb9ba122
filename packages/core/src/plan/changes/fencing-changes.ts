/** Finds what a plan changes in a pair's fencing. */
import { onlyFields, valueText } from "../../fleet/index.ts";
import {
  type FenceDevice,
  type Fencing,
  fenceDeviceFields,
  fenceDevicesOf,
  fencingFields,
  type MscsPolicy,
  watchdogOf,
} from "../../mscs/index.ts";
import { type Change, change, valueChange } from "./change.ts";
import { changedFields } from "./compare.ts";

export function fencingChanges(before: Fencing | null, after: Fencing | null, isNeeded = true): Change[] {
  if (after === null) return before === null ? [] : [change("fencing-removed", isNeeded)];
  if (before === null) return [change("fencing-added", after)];
  const [old, present] = [fenceDevicesOf(before), fenceDevicesOf(after)];
  return [
    ...present.flatMap((device, index) => deviceChanges(old[index], device, index)),
    ...old.slice(present.length).map((device) => change("device-removed", device.agent)),
    ...watchdogChanges(before, after),
  ];
}

/** sbd must restart for new settings, and only a fence device can cover that time. */
export function fencingPause(before: MscsPolicy, after: MscsPolicy): Change[] {
  const [old, present] = [watchdogOf(before), watchdogOf(after)];
  if (old === null || present === null) return [];
  if (old.device === present.device && old.timeoutS === present.timeoutS) return [];
  const hasDevice = [before, after].some(({ fencing }) => fenceDevicesOf(fencing).length > 0);
  return hasDevice ? [] : [change("fencing-pauses")];
}

function watchdogChanges(before: Fencing, after: Fencing): Change[] {
  if (before.watchdog === after.watchdog)
    return changedFields(onlyFields(fencingFields, "watchdogDevice"), before, after);
  return [change(after.watchdog ? "watchdog-on" : "watchdog-off")];
}

function deviceChanges(before: FenceDevice | undefined, after: FenceDevice, index: number): Change[] {
  if (before === undefined) return [change("device-added", after.agent)];
  const [old, present] = [parametersOf(before), parametersOf(after)];
  const text = (values: Map<string, string>, name: string) => valueText(values.get(name) ?? null);
  const changes = [
    ...changedFields(onlyFields(fenceDeviceFields, "agent"), before, after),
    ...[...new Set([...old.keys(), ...present.keys()])].flatMap((name) =>
      valueChange(`value of fence parameter ${name}`, text(old, name), text(present, name)),
    ),
  ];
  return index === 0 ? changes : changes.map((one) => change("in-fallback", index, one));
}

function parametersOf({ parameters, nodes }: FenceDevice): Map<string, string> {
  return new Map([
    ...Object.entries(parameters),
    ...Object.entries(nodes).flatMap(([node, own]) =>
      Object.entries(own).map(([name, value]): [string, string] => [`${name} for ${node}`, value]),
    ),
  ]);
}
