/** Warns about a command that would leave a port rule or worker without a working host. */
import type { WlbsCommandRequest } from "@bulkhead/api";
import { judgeRule, renderNode, strandedRules, strandedWorkers } from "@bulkhead/core/services";
import type { WlbsPolicy } from "@bulkhead/core/wlbs";
import type { Base } from "../../../base/feature.ts";
import { hostEvidence } from "../../services/evidence.ts";
import type { ServiceVerifier } from "../../services/feature.ts";
import { warningsWithUsers } from "../affected-users.ts";

export interface WarningSources extends Pick<Base, "fleetCache" | "live" | "clock"> {
  verifier: Pick<ServiceVerifier, "of">;
}

export function commandWarnings(
  { fleetCache, live, clock, verifier }: WarningSources,
  { policy, nodes }: { policy: WlbsPolicy; nodes: string[] },
  { verb, target }: WlbsCommandRequest,
): string[] {
  const hosts = hostEvidence(policy, live, clock.nowMs());
  const services = verifier.of(policy.cluster);
  const stranded = strandedRules(policy, { verb, target, nodes }, (rule) => {
    // A service's state lags while the hosts converge after the previous command, but only it has the outside checks.
    const known = services.find(({ name }) => name === rule.name)?.nodes ?? [];
    return judgeRule(policy, rule, hosts).nodes.map((host) => {
      const failing = known.find(({ node, health }) => node === host.node && health === "fails");
      return failing && host.health !== "off" ? failing : renderNode(host);
    });
  });
  const workers = strandedWorkers(policy, { verb, target, nodes }, hosts);
  return warningsWithUsers(fleetCache, policy.cluster, [...stranded, ...workers]);
}
