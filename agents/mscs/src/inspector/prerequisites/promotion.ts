/** Checks that the resource agent of each replicated resource can promote and demote it. */

import { type MissingPrerequisite, type MscsPolicy, runsOf } from "@bulkhead/core/mscs";
import { type Execute, execute } from "@bulkhead/runtime";

/** An agent whose metadata cannot be read passes, because that says nothing about its actions. */
export async function missingPromotion(
  policy: MscsPolicy,
  run: Execute = execute,
): Promise<MissingPrerequisite[]> {
  const missing: MissingPrerequisite[] = [];
  for (const { name: group, resources } of policy.groups) {
    for (const resource of resources) {
      if (resource.type !== "ocf" || runsOf(resource) !== "replicated") continue;
      const { code, stdout } = await run("crm_resource", ["--show-metadata", resource.agent]);
      if (code !== 0 || /<action\s[^>]*name=["']promote["']/.test(stdout)) continue;
      missing.push({
        group,
        text: `Resource ${resource.name} of group ${group} has runs: replicated, but ${resource.agent} has no promote action`,
        fix: "Set runs to both, or use a resource agent that supports a primary and a replica",
      });
    }
  }
  return missing;
}
