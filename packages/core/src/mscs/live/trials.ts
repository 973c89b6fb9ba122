/** The live state of resources on trial (pacemaker/trial.ts), and when their trial is over. */
import { type Fix, fixWith } from "../../fixes/fix.ts";
import { withDependencies } from "../commands/objects.ts";
import type { Trials } from "../pacemaker/trial.ts";
import type { MscsGroup } from "../types.ts";
import { stateOfResources } from "./cluster-view.ts";
import { observed } from "./observations.ts";
import type { ClusterView, GroupView, ResourceView } from "./view.ts";

/** How long a resource must run without a failure. Its checks, including the thorough one, begin at once. */
const trialMs = 60_000;

/**
 * Marks the resources on trial, which `trials` lists by name. A failure of an isolated one leaves the group
 * partly online, not failed.
 */
export function withTrials(group: GroupView, { isolated, essential }: Trials): GroupView {
  if (isolated.length + essential.length === 0) return group;
  const resources = group.resources.map((resource): ResourceView => {
    if (essential.includes(resource.name)) return { ...resource, isUnproven: true };
    if (!isolated.includes(resource.name)) return resource;
    return hasFailedOn(resource, group.owner)
      ? { ...resource, state: "failed", trial: "failed" }
      : { ...resource, trial: "running" };
  });
  return { ...group, resources, state: stateWithTrials(resources) };
}

function hasFailedOn(resource: ResourceView, owner: string | null): boolean {
  const { state, failedOn = [], isOrderedOffline } = resource;
  if (state === "failed") return true;
  if (state === "online" || state === "unknown" || isOrderedOffline) return false;
  // A failed probe is not counted, and bans only its own node.
  return failedOn.some(({ node, count }) => count > 0 || node === owner);
}

/** The state of a group with these resources. */
export function stateWithTrials(resources: readonly ResourceView[]): GroupView["state"] {
  const state = stateOfResources(resources.filter(isEstablished));
  if (state !== "online") return state;
  return stateOfResources(
    resources.map((item) => (item.state === "failed" ? { ...item, state: "offline" } : item)),
  );
}

export function isEstablished({ trial }: Pick<ResourceView, "trial">): boolean {
  return trial === undefined;
}

/** The view as if no resource on trial had been added. */
export function withoutTrials(view: ClusterView): ClusterView {
  const groups = view.groups.map((group) => {
    const resources = group.resources.filter(isEstablished);
    if (resources.length === group.resources.length) return group;
    return { ...group, resources, state: stateWithTrials(resources) };
  });
  return { ...view, groups };
}

/** What to do about a failed trial. */
export function trialFix(cluster: string, group: string, resource: string): Fix {
  return fixWith`Fix the cause and ${{ kind: "resource", verb: "clear", cluster, group, resource }}, or remove ${resource} from the fleet file. The rest of ${group} keeps running either way.`;
}

/**
 * Call this on every view for a resource on trial. `since` is when it began to run on this node (monotonic,
 * ms), or null. Pacemaker doesn't restart an isolated one, so its failure between two views cannot be missed.
 */
export function stepTrial(
  since: number | null,
  { seen, node, now }: { seen: ResourceView; node: string; now: number },
): { since: number | null; hasPassed: boolean } {
  if (seen.state !== "online" || seen.owner !== node || observed(seen, "starting", "failing"))
    return { since: null, hasPassed: false };
  return { since: since ?? now, hasPassed: now - (since ?? now) >= trialMs };
}

/**
 * True if a resource that depends on this isolated one has failed. It may have failed for lack of it, and the
 * isolated one would never start behind it.
 */
export function isMissed(seen: ResourceView, group: MscsGroup, { resources }: GroupView): boolean {
  const hasFailed = (user: ResourceView) => isEstablished(user) && user.state === "failed";
  return (
    seen.trial === "running" &&
    seen.state !== "online" &&
    resources.some((user) => hasFailed(user) && withDependencies(group, user.name).includes(seen.name))
  );
}
