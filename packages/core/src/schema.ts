/** The schemas of all policies and agent reports. `protocol` uses them to parse messages. */
export * from "./doctor/machine-report.ts";
export * from "./evidence/stamp.ts";
export * from "./fleet/offered-policy.ts";
export * from "./fleet/refusals/refusal.ts";
export * from "./fleet/schema-parts.ts";
export * from "./fleet/service.ts";
export * from "./mscs/adoption/report.ts";
export * from "./mscs/commands/command.ts";
export * from "./mscs/fencing/reports.ts";
export * from "./mscs/history/failovers.ts";
export * from "./mscs/live/view.ts";
export * from "./mscs/types.ts";
export * from "./mscs/validation/node-facts.ts";
export * from "./mscs/what-if/prediction.ts";
export * from "./outside/check.ts";
export { survey } from "./proposal/survey.ts";
export * from "./wlbs/policy-schema.ts";
export * from "./wlbs/report.ts";
