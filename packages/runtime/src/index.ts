/** Building blocks for programs on a node: clock, logger, state file, loops, and the service module contract. */

export * from "./after-exit.ts";
export * from "./boot.ts";
export type * from "./database-module.ts";
export * from "./disk-usage.ts";
export * from "./health.ts";
export * from "./hook-launcher.ts";
export * from "./local-socket.ts";
export * from "./logger.ts";
export * from "./machine.ts";
export * from "./memory.ts";
export * from "./mount-usage.ts";
export * from "./next-read.ts";
export * from "./observations.ts";
export * from "./postgresql-packages.ts";
export * from "./receive-offload.ts";
export * from "./run-script.ts";
export * from "./server-processes.ts";
export * from "./service-module.ts";
export * from "./state-file.ts";
export * from "./task-loop.ts";
export * from "./wake-timer.ts";
