/** The machine layer: programs, units, files and processes. It loads no library, so that any package can import it. */
export * from "./clock.ts";
export * from "./execute.ts";
export * from "./files.ts";
export * from "./outside-sandbox.ts";
export * from "./process-stat.ts";
export * from "./queue.ts";
export * from "./run-program.ts";
export * from "./task-supervisor.ts";
export * from "./this-distribution.ts";
export * from "./transient-unit.ts";
