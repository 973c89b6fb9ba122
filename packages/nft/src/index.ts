/** The kernel side of a WLBS host: the ruleset, and all calls to `nft`, `ip`, `bridge`, `tc`, `ss` and `conntrack`. */

export * from "./backend.ts";
export { ConnectionReader } from "./connections/connections.ts";
export { readForwardedPorts } from "./connections/forwarded-ports.ts";
export { closeSockets, readIdleConnections } from "./connections/idle-sockets.ts";
export { NetlinkMonitor } from "./interfaces/link-monitor.ts";
export * from "./interfaces/neighbors.ts";
export * from "./nft-output.ts";
export * from "./nft-shell.ts";
export { renderDataPlane } from "./ruleset/render.ts";
