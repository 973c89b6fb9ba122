/** Reads keepalived's configuration, and converts it to front clusters. */
export { includeFrom } from "./parser/paths.ts";
export { type ConfigFile, ImportError, type IncludeFiles, importLimits } from "./parser/source.ts";
export { configuredVips } from "./parser/virtual-ips.ts";
