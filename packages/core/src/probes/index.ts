/** Health probes, which port rules and the servers of groups share. */
export { probeFields } from "./fields.ts";
export * from "./listener.ts";
export * from "./probed.ts";
export type { Probe, ProbeCheck } from "./schema.ts";
export * from "./server-processes.ts";
export * from "./text.ts";
export * from "./verdict.ts";
