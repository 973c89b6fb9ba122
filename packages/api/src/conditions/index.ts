/** States as people read them, with their causes: the console and the command line say the same. Pure. */
export * from "./condition.ts";
export * from "./controllers.ts";
export * from "./mscs.ts";
export * from "./stuck-nodes.ts";
export * from "./wlbs.ts";
export * from "./wlbs-problems.ts";
