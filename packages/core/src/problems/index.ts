/** Problems: everything that is wrong now, in one type, and the registry of their codes. */

export * from "../fixes/finding.ts";
export * from "../fixes/fix.ts";
export * from "../fixes/fix-action.ts";
export * from "../fixes/with-actions.ts";
export * from "./cards.ts";
export * from "./create.ts";
export * from "./host-failures.ts";
export * from "./problem.ts";
export * from "./registry.ts";
export * from "./root-causes.ts";
export * from "./texts/controller.ts";
export * from "./texts/pairs.ts";
