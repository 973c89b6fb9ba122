/** A hung server fails its probe only after several timeouts. Until then, its last pass is no evidence that clients are served. */
import { probesOf } from "../probes/index.ts";
import type { PortRule } from "../wlbs/types.ts";
import { type HostEvidence, viewOf } from "./host.ts";
import { ownersOf, shareOf } from "./nodes.ts";
import { say } from "./rule-texts.ts";
import { isServed, type Verdict } from "./service.ts";
import { unknown } from "./status.ts";

/** A timeout on a few hosts may be a fluke. If it isn't, the others take their clients in a moment. */
export function withOverdueProbes(verdict: Verdict, rule: PortRule, hosts: readonly HostEvidence[]): Verdict {
  const probes = probesOf(rule);
  const late = hosts.filter((host) => viewOf(rule, host)?.isProbeOverdue);
  const overdue = ownersOf(verdict.nodes).filter(({ node }) => late.some((host) => host.node === node));
  if (probes.length === 0 || shareOf(overdue) <= 0.5 || !isServed(verdict)) return verdict;
  // On average, the attempt began half a period after the fault.
  const lagMs = Math.min(...probes.map(({ periodMs, timeoutMs }) => periodMs / 2 + timeoutMs));
  return { ...verdict, ...unknown("probe-overdue", say("probe-overdue", overdue)), lagMs };
}
