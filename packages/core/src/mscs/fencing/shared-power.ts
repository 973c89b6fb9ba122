/** Recognizes fence devices that fail in the same power loss as the node that they should fence. */
import { fenceAgentKind } from "../pacemaker/fence-targets.ts";

/** These need the guest's host to answer, directly or through its manager. A cloud's API is not listed. */
const hypervisors = /^fence_(vmware\w*|rhevm|pve|xenapi|virsh|virt|xvm|vbox|kubevirt)$/;

/** Whether no device is left after the node's server has lost power. An unknown agent is assumed to have its own power. */
export function allShareNodePower(agents: readonly string[]): boolean {
  return (
    agents.length > 0 && agents.every((agent) => fenceAgentKind(agent) === "board" || hypervisors.test(agent))
  );
}

export const sharedPowerReason =
  "A BMC or hypervisor that is down cannot confirm that its node is off, so the other node waits for an admin.";
