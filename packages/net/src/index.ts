/** All socket code lives in this package: the controller link, heartbeats and health probes. */

export * from "./checks.ts";
export * from "./connection-problem.ts";
export * from "./http.ts";
export * from "./link-client.ts";
export * from "./link-server.ts";
export * from "./link-types.ts";
export * from "./loopback.ts";
export * from "./metrics-page.ts";
export * from "./multicast-socket.ts";
export * from "./proxy.ts";
export * from "./reachability.ts";
export * from "./socket-request.ts";
export * from "./text-exchange.ts";
export * from "./text-server.ts";
export * from "./unicast-socket.ts";
