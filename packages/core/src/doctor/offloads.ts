/** In direct mode, the agent turns large receive offload off. This reports the NICs on which it could not. */
import { defineMessages } from "../fleet/index.ts";
import { forwardsFrames } from "../wlbs/index.ts";
import { createRisk } from "./create.ts";
import type { ReportValue } from "./machine-report.ts";
import type { Member } from "./member.ts";
import type { Risk } from "./risk.ts";

const say = defineMessages({
  "frames-merged": (node: string, nic: string, isCertain: boolean) => ({
    message: `Large requests can stall when ${node} forwards them: ${nic} ${isCertain ? "has" : "probably has"} large receive offload on.`,
    evidence: isCertain
      ? ["The agent has not turned it off."]
      : ["That is its driver's default, and the agent has no ethtool to turn it off."],
    fix: `Update the agent of ${node}${isCertain ? `. If that doesn't help, turn the offload off in the options of the driver of ${nic}` : ", and install ethtool there"}.`,
  }),
});

export function forwardingAddress({ node, role, policy }: Member): string | undefined {
  if (role !== "host" || !forwardsFrames(policy)) return undefined;
  return policy.hosts.find((host) => host.node === node)?.dedicatedIp;
}

export function mergingRisks({ node, place }: Member, nics: ReportValue<"merging">): Risk[] {
  return nics.map(({ nic, isCertain }) => {
    const scope = { place, node, key: nic, severity: isCertain ? "error" : "warn" } as const;
    return createRisk("frames-merged", scope, say("frames-merged", node, nic, isCertain));
  });
}
