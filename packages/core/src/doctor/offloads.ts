/** In direct mode, a host forwards frames as it received them. One that its NIC has merged is then too large for the network. */
import { defineMessages } from "../fleet/index.ts";
import { createRisk } from "./create.ts";
import type { ReportValue } from "./machine-report.ts";
import type { Member } from "./member.ts";
import type { Risk } from "./risk.ts";

const say = defineMessages({
  "frames-merged": (node: string, nic: string, isCertain: boolean) => ({
    message: `Large requests can stall when ${node} forwards them: ${nic} ${isCertain ? "has" : "probably has"} large receive offload on.`,
    evidence: isCertain
      ? ["ethtool reports large-receive-offload: on."]
      : ["That is its driver's default, and ethtool is not installed."],
    fix: `On ${node}, run "ethtool -K NIC lro off" for ${nic}, and turn it off in the network's configuration too.`,
  }),
});

export function forwardingAddress({ node, role, policy }: Member): string | undefined {
  if (role !== "host" || policy.mode !== "direct" || policy.hosts.length < 2) return undefined;
  return policy.hosts.find((host) => host.node === node)?.dedicatedIp;
}

export function mergingRisks({ node, place }: Member, nics: ReportValue<"merging">): Risk[] {
  return nics.map(({ nic, isCertain }) => {
    const scope = { place, node, key: nic, severity: isCertain ? "error" : "warn" } as const;
    return createRisk("frames-merged", scope, say("frames-merged", node, nic, isCertain));
  });
}
