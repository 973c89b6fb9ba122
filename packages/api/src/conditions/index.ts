/** Status labels for services, machines and jobs, shared by the console and the CLI. */
export * from "./condition.ts";
export * from "./controllers.ts";
export * from "./deployments.ts";
export * from "./group-links.ts";
export * from "./jobs.ts";
export * from "./machines.ts";
export * from "./mscs.ts";
export * from "./nodes.ts";
export * from "./releases.ts";
export * from "./services.ts";
export * from "./stuck-nodes.ts";
export * from "./wlbs.ts";
