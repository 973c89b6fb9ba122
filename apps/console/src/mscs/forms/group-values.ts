/** Converts a group between the fleet file and form values. Defaults are not written. */

import { listAt, type Plain, type PlainMap, plainAt } from "@bulkhead/core/draft/plain-data";
import { policyFields } from "@bulkhead/core/fleet";
import { groupFields } from "@bulkhead/core/mscs";
import { type Settings, toFileValues, toFormValues } from "../../forms/settings.ts";

/** Failback has its own controls. */
export const groupSettings = policyFields(groupFields, "failback", "backup");

export interface GroupValues {
  name: string;
  settings: Settings;
  failback: "prevent" | "allow" | "window";
  windowFrom: string;
  windowTo: string;
}

/** Converts a fleet file entry to form values. An empty object yields a new group. */
export function groupValues(name: string, file: PlainMap): GroupValues {
  const hours = listAt(file, "failback", "windowHours");
  const [windowFrom = "2", windowTo = "4"] = hours;
  return {
    name,
    settings: toFormValues(groupSettings, file),
    failback: plainAt(file, "failback", "allow") ? (hours.length > 0 ? "window" : "allow") : "prevent",
    windowFrom,
    windowTo,
  };
}

/** Converts form values to fleet file keys, with undefined for omitted keys. Resources are left alone. */
export function groupFile(values: GroupValues): PlainMap {
  return {
    ...toFileValues(groupSettings, values.settings),
    failback: failbackFile(values),
  };
}

function failbackFile({ failback, windowFrom, windowTo }: GroupValues): Plain | undefined {
  if (failback === "prevent") return undefined;
  return failback === "allow"
    ? { allow: true }
    : { allow: true, windowHours: [Number(windowFrom), Number(windowTo)] };
}

/** Lists every possible preferred-owner order for the two nodes. */
export function ownerOrders(nodes: readonly string[]): { value: string; text: string }[] {
  const [first, second] = nodes;
  if (!first || !second) return [{ value: "", text: "none" }];
  return [
    { value: "", text: "none: Pacemaker chooses" },
    { value: first, text: first },
    { value: second, text: second },
    { value: `${first}, ${second}`, text: `${first}, then ${second}` },
    { value: `${second}, ${first}`, text: `${second}, then ${first}` },
  ];
}
