/** Turns the group wizard's values into a group with an address, a disk and a service that depends on both. */

import { type PlainMap, unlessEmpty } from "@bulkhead/core/draft/plain-data";
import { formatList, onlyFields } from "@bulkhead/core/fleet";
import {
  groupFields,
  type ResourceTypeName,
  resourceTitle,
  resourceType,
  resourceTypes,
} from "@bulkhead/core/mscs";
import { type Settings, toFileValues, toFormValues } from "../../forms/settings.ts";

export interface NewGroupValues {
  name: string;
  group: Settings;
  hasAddress: boolean;
  address: string;
  hasDisk: boolean;
  disk: Settings;
  /** Empty until the user chooses. */
  service: ResourceTypeName | "none" | "";
  /** The service's settings. */
  settings: Settings;
}

const ownerFields = onlyFields(groupFields, "preferredOwners");

export const diskFields = resourceType("filesystem").fields;

export const serviceTypes = resourceTypes.filter(
  ({ type }) => !["ipAddress", "filesystem", "drbd", "networkName"].includes(type),
);

/** @param isAdopted An adopted pair uses only stock resource agents, which rules out quick mount. */
export function newGroupValues({
  hasDisk,
  isAdopted,
}: {
  hasDisk: boolean;
  isAdopted: boolean;
}): NewGroupValues {
  return {
    name: "",
    group: toFormValues(ownerFields, {}),
    hasAddress: true,
    address: "",
    hasDisk,
    disk: toFormValues(diskFields, { quickMount: !isAdopted }),
    service: "",
    settings: {},
  };
}

/** Replicated PostgreSQL uses the nodes' own disks, and is best off without waiting for fencing. */
export function withService(values: NewGroupValues, type: string): NewGroupValues {
  const fields = serviceTypes.find((service) => service.type === type)?.fields ?? [];
  return type === "replicatedPostgresql"
    ? { ...values, hasDisk: false, settings: toFormValues(fields, { waitForFencing: false }) }
    : { ...values, settings: toFormValues(fields, {}) };
}

/** Explains why these parts do not make a group, or returns true. */
export function validateParts({ hasAddress, hasDisk, service }: NewGroupValues): true | string {
  if (service === "") return "Choose a service, or none.";
  if (service === "none") return hasAddress || hasDisk || "A group needs an address, a disk or a service.";
  const parts = [
    { type: "ipAddress", text: "an address", isIncluded: hasAddress },
    { type: "filesystem", text: "a disk", isIncluded: hasDisk },
  ];
  const { requires } = resourceType(service);
  const missing = parts.filter(
    ({ type, isIncluded }) => !isIncluded && requires.some(({ anyOf }) => anyOf.includes(type)),
  );
  return (
    missing.length === 0 || `${resourceTitle(service)} needs ${formatList(missing.map(({ text }) => text))}.`
  );
}

/** @param values `address` has its prefix length. */
export function newGroupFile(values: NewGroupValues): PlainMap {
  const { service } = values;
  const resources: PlainMap = {
    ...(values.hasDisk ? { disk: { type: "filesystem", ...toFileValues(diskFields, values.disk) } } : {}),
    ...(values.hasAddress ? { ip: { type: "ipAddress", address: values.address } } : {}),
  };
  if (service !== "" && service !== "none")
    resources["service"] = {
      type: service,
      ...toFileValues(resourceType(service).fields, values.settings),
      dependsOn: unlessEmpty(Object.keys(resources)),
    };
  return { ...toFileValues(ownerFields, values.group), resources };
}
