/** The probes of a port rule, and what their results say about it. */
import { hasPort, type RulePorts } from "../rule-ports.ts";
import type { Probe, Protocol } from "../types.ts";

/** A rule of a policy, which has `moreProbes`, or of an intent, which has `probes`. */
interface Probed {
  probe: Probe | null;
  moreProbes?: Probe[];
  probes?: Probe[];
}

export function probesOf({ probe, moreProbes = [], probes = [] }: Probed): Probe[] {
  return probe ? [probe, ...moreProbes] : probes;
}

/** Whether a passing probe shows that the rule's ports accept clients. A running program or another port does not. */
export function probesOwnPort(rule: Probed & RulePorts & { protocol: Protocol }): boolean {
  return (
    rule.protocol !== "udp" &&
    probesOf(rule).some(({ check }) => "port" in check && hasPort(rule, check.port))
  );
}

/** The longest time from a fault until the rule's probes report it. 0 without a probe. */
export function detectionMs(rule: Probed): number {
  return Math.max(0, ...probesOf(rule).map(({ fall, periodMs, timeoutMs }) => fall * periodMs + timeoutMs));
}

export function slowestDetectionMs(rules: readonly Probed[]): number {
  return Math.max(0, ...rules.map(detectionMs));
}
