/** Patch runs: the order of machines, and every decision to continue or halt. See docs/guides/patching.md. */
export { advance } from "./advance.ts";
export * from "./behind-hosts.ts";
export * from "./fleet.ts";
export { type Disruption, refuseTaking } from "./obstacles.ts";
export { type PatchPlan, type PlanFacts, patchOrder, planPatch, workText } from "./plan.ts";
export * from "./progress.ts";
export * from "./request.ts";
export * from "./run.ts";
export { changeSince, selectMachines } from "./selection.ts";
export { reconnectMs, type TurnInput } from "./turn.ts";
