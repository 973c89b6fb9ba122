/** The checks of a readiness report that ran and found nothing. */
import type { Place, ProblemCode } from "../problems/index.ts";
import type { Risk } from "./risk.ts";

const tiers = ["wlbs", "mscs"] as const;

/** The result, where the check runs, and the codes that contradict it. */
const checks: readonly [string, readonly Place["kind"][], ...ProblemCode[]][] = [
  ["No port rule depends on a single host.", ["wlbs"], "single-host", "service-down", "service-off"],
  ["No port rule lacks a probe.", ["wlbs"], "no-probe"],
  ["Connection tracking tables have room.", ["wlbs"], "conntrack-filling"],
  ["Fencing is proven wherever it is set up.", ["mscs"], "fencing-unproven", "fence-failed"],
  ["No failover is waiting for a drill.", tiers, "failover-unproven"],
  ["Heartbeat timeouts suit the machines.", tiers, "timers-short", "machine-paused"],
  ["Required programs start at boot.", tiers, "unit-not-enabled"],
  ["Disks have free space.", [...tiers, "controller"], "disk-filling", "disk-nearly-full"],
  ["Clocks are synchronized.", tiers, "clock-unsynchronized", "clock-wrong"],
  ["Automatic updates cannot restart a cluster.", tiers, "unattended-upgrades"],
  ["A contact point works.", ["controller"], "no-alert-contact", "contact-failing"],
  ["The controller has a recent backup.", ["controller"], "no-recent-backup", "backup-not-copied"],
  ["A failure of the controller would be noticed.", ["controller"], "no-dead-mans-switch"],
];

/** A check has not passed if its risk was accepted, or if something in its scope could not be checked. */
export function passedChecks(
  risks: readonly Pick<Risk, "code" | "severity" | "place">[],
  covered: readonly Place["kind"][],
): string[] {
  const found = new Set(risks.map(({ code }) => code));
  const unchecked = risks.filter(({ severity }) => severity === "unchecked").map(({ place }) => place.kind);
  return checks
    .filter(([, kinds]) => kinds.some((kind) => covered.includes(kind)))
    .filter(([, kinds]) => !kinds.some((kind) => unchecked.includes(kind)))
    .filter(([, , ...codes]) => !codes.some((code) => found.has(code)))
    .map(([result]) => result);
}
