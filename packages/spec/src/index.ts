/** The declarative fleet file: parse, explain errors with line and column, write. */
export { earlierDefaultsIn, withEarlierDefaults, withoutEarlierDefaults } from "./earlier-defaults.ts";
export { formatFleet, formatPair } from "./format.ts";
export { locateRefusals } from "./locate.ts";
export { mergeFleetFiles } from "./merge.ts";
export { replaceClusters } from "./only-clusters.ts";
export { parseFleet } from "./parse.ts";

export { fleetJsonSchema } from "./schema.ts";
export { readSettings, type Setting } from "./settings.ts";
