/** The port rules of a cluster in the fleet file. */

import { mapAt, type PlainMap, plainAt } from "@bulkhead/core/draft/plain-data";
import { onlyFields } from "@bulkhead/core/fleet";
import { clusterFields } from "@bulkhead/core/wlbs";

/** A cluster without `rules` has the default rule. */
export function rulesOf(cluster: PlainMap): PlainMap {
  return mapAt(plainAt(cluster, "rules") ?? onlyFields(clusterFields, "rules")[0]?.fallback);
}
