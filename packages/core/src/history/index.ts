/** The history of services: their states over time, availability, and metrics per host. */
export * from "./availability.ts";
export * from "./interruptions.ts";
export * from "./periods.ts";
export * from "./samples.ts";
export { alignedStripOf, stripOf } from "./strip.ts";
