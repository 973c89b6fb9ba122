/** Checks of this node's own servers, for both tiers. */
export * from "./listener-cache.ts";
export { readUnaccepted } from "./listeners.ts";
export * from "./run-probe.ts";
export * from "./stall-watch.ts";
