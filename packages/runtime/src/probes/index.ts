/** Checks of this node's own servers, for both tiers. */
export { readListeners, readUnaccepted } from "./listeners.ts";
export * from "./run-probe.ts";
export * from "./stall-watch.ts";
