/** The probes of a port rule or a resource. */

import { outputText, type ProgramOutput } from "../fleet/text/program-output.ts";
import type { Probe } from "./schema.ts";

/** A rule of a policy, which has `moreProbes`, or one of an intent or a resource, which has `probes`. */
export interface Probed {
  probe?: Probe | null;
  moreProbes?: Probe[];
  probes?: Probe[];
}

export function probesOf({ probe, moreProbes = [], probes = [] }: Probed): Probe[] {
  return probe ? [probe, ...moreProbes, ...probes] : probes;
}

/** A script can print anything, which must not read as Bulkhead's own advice. So its result is quoted, as is that of an unknown rule. */
export function probeResult(output: ProgramOutput, rule: Probed | undefined): string {
  const text = String(output).trim().replace(/\.$/, "");
  const probes = probesOf(rule ?? {});
  // Of several probes, the agent names each one that fails before its output.
  const isQuoted =
    !rule ||
    probes.some(
      ({ check }) => check.kind === "script" && (probes.length === 1 || text.includes(check.command)),
    );
  return outputText(isQuoted ? JSON.stringify(text) : text);
}

/** The longest time from a fault until the probes report it. 0 without a probe. */
export function detectionMs(rule: Probed): number {
  return Math.max(
    0,
    ...probesOf(rule).map(
      ({ fall, periodMs, timeoutMs }) => fall * Math.max(periodMs, timeoutMs) + Math.min(periodMs, timeoutMs),
    ),
  );
}

export function slowestDetectionMs(rules: readonly Probed[]): number {
  return Math.max(0, ...rules.map(detectionMs));
}

/** The kernel completes a handshake even for a server that hangs. */
export function isHandshake(check: Probe["check"]): boolean {
  return check.kind === "tcp" && check.expect === undefined;
}

/** Whether a probe makes the server answer. A script is trusted to. */
export function probesAnswer(probed: Probed): boolean {
  return probesOf(probed).some(
    ({ check }) => !["unit", "process", "mount"].includes(check.kind) && !isHandshake(check),
  );
}

export function probedPorts(probed: Probed): number[] {
  return probesOf(probed).flatMap(({ check }) => ("port" in check ? [check.port] : []));
}
