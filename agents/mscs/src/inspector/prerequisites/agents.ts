/** Checks that the resource and fence agents of a policy are installed. */

import { basename } from "node:path";
import {
  compileCib,
  fenceDevicesOf,
  type MissingPrerequisite,
  type MscsGroup,
  type MscsPolicy,
  primitivesOf,
  unguardedAgent,
} from "@bulkhead/core/mscs";
import { thisDistribution } from "@bulkhead/runtime";
import { installHint, type Machine } from "../machine.ts";

const ocfDirectory = "/usr/lib/ocf/resource.d";

export async function missingAgents(
  policy: MscsPolicy,
  { missing }: Machine,
): Promise<MissingPrerequisite[]> {
  const missingItems: MissingPrerequisite[] = [];
  for (const group of policy.groups) {
    const fix = `Run: ${installHint("resourceAgents")}; or correct the resource's type in the fleet file`;
    for (const agent of await missing(packagedAgents(policy, group)))
      missingItems.push({
        group: group.name,
        text: `${agent} is not installed`,
        fix: agent.includes("/linbit/") ? drbdFix : fix,
      });
  }
  const fenceAgents = new Set(fenceDevicesOf(policy.fencing).map(({ agent }) => `/usr/sbin/${agent}`));
  for (const agent of await missing([...fenceAgents]))
    missingItems.push({
      group: null,
      text: `The fence agent ${agent} is not installed on this node`,
      fix: thisDistribution().lacksFenceAgents.includes(basename(agent))
        ? "This system has no package with that agent. Build it from the fence-agents project, or choose another fencing.agent in the fleet file"
        : `Run: ${installHint("fenceAgents")}; or correct fencing.agent in the fleet file`,
    });
  return missingItems;
}

const drbdFix = "Install DRBD's tools with their Pacemaker agent (drbd-utils on Debian and Ubuntu)";

/** Paths of the third-party resource agents that the group uses. Bulkhead installs its own agents itself. */
function packagedAgents(policy: MscsPolicy, { name, resources }: MscsGroup): string[] {
  const members = primitivesOf(compileCib(policy), name);
  const foreign = members
    .map(({ agent }) => unguardedAgent(agent))
    .filter((agent) => agent.class === "ocf" && agent.provider !== "bulkhead");
  // Needed with quickMount too, because our agent delegates all but the simple case to it.
  const forDisks = resources.some(({ type }) => type === "filesystem") ? ["heartbeat/Filesystem"] : [];
  const names = new Set([...forDisks, ...foreign.map(({ provider, type }) => `${provider}/${type}`)]);
  return [...names].map((agent) => `${ocfDirectory}/${agent}`);
}
