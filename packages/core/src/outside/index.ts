/** Outside checks: machines of the fleet connect to a service as clients do. `services` turns the evidence into a state. */
export { certificateCheck, certificateDifferences, type HostCertificate } from "./certificates.ts";
export type { CheckResult, OutsideCheck } from "./check.ts";
export { checksPerCommandMax } from "./check.ts";
export { pairPaths, pairPathTests } from "./pair-paths.ts";
export { ServiceChecker } from "./service-checker.ts";
export { type OutsideTarget, outsideTargets, pathsOf } from "./targets.ts";
export type { Attempt } from "./votes.ts";
