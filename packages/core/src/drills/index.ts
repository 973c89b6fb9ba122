/** Drills: rehearsed failures, what clients saw of them, and what that proves. See docs/guides/readiness.md. */
export { advanceDrill, type DrillProgress } from "./advance.ts";
export { ClientMeter, type Measurement, sampleEveryMs } from "./client-meter.ts";
export { asPatchRequest, type DrillPlan, type DrillRequest, planDrill } from "./plan.ts";
export * from "./proofs.ts";
export * from "./report.ts";
export { drillTarget } from "./targets.ts";
export * from "./text.ts";
export { judgeWiring, type WiringVerdict } from "./wiring.ts";
