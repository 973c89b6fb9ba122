/** The reports of front hosts with agents up to version 0.4. */

import type { Probe } from "../probes/index.ts";
import { checkName } from "../probes/text.ts";
import type { HostProblem, RuleView } from "../wlbs/types.ts";

export function probeFailureOf(
  { failure, healthText }: Pick<RuleView, "failure" | "healthText">,
  probes: readonly Probe[],
): NonNullable<RuleView["failure"]> {
  const text = String(healthText ?? "");
  const named = probes.findIndex(({ check }) =>
    text.toLowerCase().startsWith(checkName(check).toLowerCase()),
  );
  return failure ?? { probe: Math.max(named, 0), isTimeout: text.includes("no response within") };
}

/** The virtual IP, if the finding says that a machine outside the cluster has it. */
export function foreignVipOf({ kind, claim, text }: HostProblem): string | null {
  if (claim) return claim.host === null ? claim.vip : null;
  return kind === "duplicate-vip"
    ? (/^Another machine claims the virtual IP (\S+): /.exec(text)?.[1] ?? null)
    : null;
}

/** The findings of other kinds name no peer, but can quote a program's output. */
const kindsWithPeers =
  /^(wrong-key|deaf|one-way|partial-mesh|duplicate-(host-id|vip)|policy-differs|rule-count-mismatch|unnamed-host|cluster-mac-blocked|beats-blocked|two-coordinators)$/;

/** For a released agent, it also has words that are no names. */
export function peersOf({ kind, peers, text, evidence }: HostProblem): string[] {
  return peers ?? (kindsWithPeers.test(kind) ? [text, ...evidence].join(" ").split(/[\s,.:;()]+/) : []);
}

/** The command that stopped a host. These two causes are state words of the API. */
export function stopCommandOf({ cause }: { cause: string | null }): "drainstop" | "stop" | null {
  return cause === "drained" ? "drainstop" : cause === "stopped by command" ? "stop" : null;
}
