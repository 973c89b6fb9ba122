/** Reads keepalived's configuration, and converts it to front clusters. */

export { convertKeepalived } from "./convert/convert.ts";
export * from "./convert/types.ts";
export { includeFrom } from "./parser/paths.ts";
export { type ConfigFile, ImportError, importLimits } from "./parser/source.ts";
