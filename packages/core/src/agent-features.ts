/**
 * What policies can say since version 0.1.0. Agents parse bundles strictly, so each reports the features that it supports, and a plan
 * that needs others is refused.
 */
import { featuresOf } from "./fleet/index.ts";
import { pairShape } from "./mscs/fields.ts";
import { clusterShape } from "./wlbs/fields.ts";

export const renumbering = "how to change the heartbeat addresses of a running pair";
export const namedSecrets = "named secrets";

/** All features of this version: those two, and everything that the schema marks as `later`. */
export const understood: readonly string[] = [
  ...new Set([renumbering, namedSecrets, ...featuresOf(clusterShape), ...featuresOf(pairShape)]),
];
