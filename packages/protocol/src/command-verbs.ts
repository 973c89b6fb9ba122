/** The commands and questions of a controller to an agent. */
import { wlbsVerbs } from "@bulkhead/core/fields";

const ofPairs = [
  "mscs.groups",
  "mscs.move",
  "mscs.order",
  "mscs.whatIf",
  "mscs.drift",
  "mscs.adoption",
  "mscs.inspect",
  "mscs.agents",
] as const;

/**
 * Arguments are texts: `deadlineS` (drainstop, optional); `target` "all", "all:PORT", "VIP:PORT"
 * or "[v6]:PORT" (enable, disable, drain, queryport); `address` (ip2mac); `protocol`, `from`, `to` (filter). `mscs.order`: `order`
 * is an `MscsOrder` as JSON, `by` and `id` as in `MscsAct`; the answer's data is the act as it begins (or ends, when refused), the
 * rest is in the status. `mscs.whatIf`: `event` is a `WhatIfEvent` as JSON; data is the engine's `Prediction`. `mscs.adoption`: data
 * is `AdoptionFindings`. `mscs.inspect`: `policy` is an `MscsPolicy` as JSON; data is what core's `validatePair` needs of this
 * node, or with `only` "readiness" that part of it. `mscs.agents`: installed OCF agents, or with `agent` the metadata of one as fields. `node.bundle`: data is the
 * `BundleEnvelope` that the node runs; only for agents whose hello brings `appliedDigest`. `node.update`: `order` is the signed
 * `UpdateOrder` as JSON; only for agents whose inventory names their `release`. The answer says that the change begins; how it ended is
 * in the next inventory.
 */
export const commandVerbs = [
  ...wlbsVerbs.map((verb) => `wlbs.${verb}` as const),
  ...ofPairs,
  "node.bundle" as const,
  "node.update" as const,
];

export type CommandVerb = (typeof commandVerbs)[number];
