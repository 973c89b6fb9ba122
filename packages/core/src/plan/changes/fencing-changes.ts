/** Describes what a plan changes in a pair's fencing. These sentences are part of the plan hash. */
import { changedValue, fieldChanges, onlyFields, valueText } from "../../fleet/index.ts";
import {
  type FenceDevice,
  type Fencing,
  fenceDeviceFields,
  fenceDevicesOf,
  fencingFields,
  fencingSummary,
  type MscsPolicy,
  watchdogOf,
} from "../../mscs/index.ts";

export function fencingChanges(before: Fencing | null, after: Fencing | null, isNeeded = true): string[] {
  const effect = isNeeded ? "the pair is not protected" : "a lost node is no longer reset";
  if (after === null) return before === null ? [] : [`fencing is removed: ${effect}`];
  if (before === null) return [`fencing by ${fencingSummary(after)} is added`];
  const [old, present] = [fenceDevicesOf(before), fenceDevicesOf(after)];
  return [
    ...present.flatMap((device, index) => deviceChanges(old[index], device, index)),
    ...old.slice(present.length).map(({ agent }) => `fence device ${agent} is removed`),
    ...watchdogChanges(before, after),
  ];
}

/** sbd must restart for new settings, and only a fence device can cover that time. */
export function fencingPause(before: MscsPolicy, after: MscsPolicy): string[] {
  const [old, present] = [watchdogOf(before), watchdogOf(after)];
  if (old === null || present === null) return [];
  if (old.device === present.device && old.timeoutS === present.timeoutS) return [];
  return [before, after].some(({ fencing }) => fenceDevicesOf(fencing).length > 0)
    ? []
    : [
        "fencing pauses until sbd has restarted on both nodes: if a node fails meanwhile, the takeover needs mscs confirm-off",
      ];
}

function watchdogChanges(before: Fencing, after: Fencing): string[] {
  if (before.watchdog === after.watchdog)
    return fieldChanges(onlyFields(fencingFields, "watchdogDevice"), { before, after });
  return after.watchdog
    ? ["watchdog fencing is turned on: a node that hangs or loses quorum resets itself"]
    : ["watchdog fencing is turned off"];
}

function deviceChanges(before: FenceDevice | undefined, after: FenceDevice, index: number): string[] {
  if (before === undefined) return [`fence device ${after.agent} is added`];
  const [old, present] = [parametersOf(before), parametersOf(after)];
  const text = (values: Map<string, string>, name: string) => valueText(values.get(name) ?? null);
  return [
    ...fieldChanges(onlyFields(fenceDeviceFields, "agent"), { before, after }),
    ...[...new Set([...old.keys(), ...present.keys()])].flatMap((name) =>
      changedValue(`value of fence parameter ${name}`, text(old, name), text(present, name)),
    ),
  ].map((sentence) => (index === 0 ? sentence : `fallback ${index}: ${sentence}`));
}

function parametersOf({ parameters, nodes }: FenceDevice): Map<string, string> {
  return new Map([
    ...Object.entries(parameters),
    ...Object.entries(nodes).flatMap(([node, own]) =>
      Object.entries(own).map(([name, value]): [string, string] => [`${name} for ${node}`, value]),
    ),
  ]);
}
