/** Builds the property rows for groups and resources, flagging default values. */

import type { MscsCluster } from "@bulkhead/api/conditions";
import { type Field, hasDefault, onlyFields, policyFields, properties } from "@bulkhead/core/fleet";
import {
  groupFields,
  type MscsResource,
  resourceFields,
  resourceSummary,
  resourceTitle,
  resourceType,
  restartFields,
  runsOf,
} from "@bulkhead/core/mscs";

type Group = MscsCluster["groups"][number];

export interface Property {
  term: string;
  text: string;
  isDefault: boolean;
}

export function groupProperties(group: Group): Property[] {
  return properties(groupFields, group).map((row) =>
    row.name === "failover" ? { ...row, text: `${row.text}, then the group stays offline` } : row,
  );
}

export function resourceProperties(resource: MscsResource): Property[] {
  const { restart, type } = resource;
  const typeDefaults = new Map(Object.entries(resourceType(type).defaults));
  // Settings for clones and adopted resources would only be noise for most resources.
  const values = { ...resource, runs: runsOf(resource) };
  const shown = policyFields(resourceFields, "restart", "retryAfterS").filter(
    (field: Field) => !field.isSparse || !hasDefault(field, values),
  );
  const common = properties(shown, values).map(({ name, term, text, isDefault }) => {
    const ofType = isDefault ? typeDefaults.get(name) : undefined;
    if (ofType === null) return { term, text: "not used by this type", isDefault };
    return { term, text: ofType === undefined ? text : `${ofType} s`, isDefault };
  });
  return [
    { term: "Type", text: `${resourceTitle(type)}: ${resourceSummary(resource)}`, isDefault: false },
    ...common,
    ...properties(restartFields, restart),
    ...properties(onlyFields(resourceFields, "retryAfterS"), resource),
  ];
}
