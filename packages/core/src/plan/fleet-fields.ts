/** The root of the fleet file's schema. */
import type { Field } from "../fleet/index.ts";
import { pairShape } from "../mscs/index.ts";
import { clusterShape } from "../wlbs/index.ts";

const tier = { kind: "map", key: "cluster", fallback: {}, isRequired: false, isAlwaysWritten: true } as const;

export const fleetFields = [
  { name: "wlbs", title: "WLBS clusters", help: "The front tier.", ...tier, item: clusterShape },
  { name: "mscs", title: "Pairs", help: "The back tier.", ...tier, item: pairShape },
] as const satisfies readonly Field[];
