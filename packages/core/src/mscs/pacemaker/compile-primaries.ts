/** Compiles where clones may run, and where a group's primary should be (docs/internals/decisions/0020). */
import { runsOf } from "../resources/runs.ts";
import type { MscsGroup, MscsPolicy } from "../types.ts";
import { type CibLocation, type CibRule, promotionScoreAttribute, resourceId } from "./cib-model.ts";
import { clonedResources, clonePart, hasMembers, leadPart } from "./compile-clone.ts";
import { hourSpans, ownerLocations, possibleOwnersOf } from "./compile-group.ts";

/**
 * A primary has no stickiness of its own, so a preference only breaks a tie between the promotion scores. Any
 * more would move a running primary, or overrule an agent that knows which copy is newer.
 */
const preferenceScore = 1;
/** More than the lead that resource agents give their primary over a current replica, less than stickiness. */
const failbackScore = 5000;

/** `isApart` is true if the group shares an anti-affinity class with another group. */
export function groupLocations(
  group: MscsGroup,
  policy: { engine: MscsPolicy["engine"]; nodes: readonly { node: string }[] },
  isApart: boolean,
): CibLocation[] {
  const nodes = policy.nodes.map(({ node }) => node);
  const lead = leadPart(group, policy.engine);
  const bans = clonedResources(group).flatMap((resource) => {
    const { id } = clonePart(group.name, resource, policy.engine);
    const possible = possibleOwnersOf({ resources: [resource] }, nodes);
    return nodes
      .filter((node) => !possible.includes(node))
      .map((node): CibLocation => ({ id: `${id}.not-on.${node}`, resource: id, node, score: "-INFINITY" }));
  });
  if (lead === undefined) return bans;
  if (!lead.isPromotable) return [...ownerLocations(group, nodes, isApart), ...bans];
  const preferredOwners = group.preferredOwners.slice(0, 1);
  const indifferent = { ...group, preferredOwners: [] };
  const primary = [
    ...ownerLocations(indifferent, nodes, isApart).map((item) => ({ ...item, id: `${item.id}.primary` })),
    ...preferredOwners.map((node) => ({ id: `${group.name}-prefers-${node}`, node, score: preferenceScore })),
  ].map((item): CibLocation => ({ ...item, resource: lead.id, role: "Promoted" }));
  // The members' base score lets them pull the primary to the other node, however low its promotion score is.
  return [...primary, ...(hasMembers(group) ? ownerLocations(indifferent, nodes, true) : []), ...bans];
}

export function primaryRules(group: MscsGroup, engine: MscsPolicy["engine"]): CibRule[] {
  // Pacemaker adds location scores to a missing promotion score, and would promote an outdated replica.
  const guards = clonedResources(group)
    .filter((resource) => runsOf(resource) === "replicated")
    .map((resource): CibRule => {
      const { id } = clonePart(group.name, resource, engine);
      const attribute = promotionScoreAttribute(resourceId(group.name, resource.name, engine));
      return {
        id: `${id}.unscored`,
        resource: id,
        role: "Promoted",
        score: "-INFINITY",
        match: "or",
        conditions: [
          { attribute, operation: "not_defined" },
          { attribute, operation: "lt", value: 0 },
        ],
      };
    });
  return [...guards, ...failbackRules(group, engine)];
}

function failbackRules(group: MscsGroup, engine: MscsPolicy["engine"]): CibRule[] {
  const lead = leadPart(group, engine);
  const [node] = group.preferredOwners;
  const { allow, windowHours } = group.failback;
  if (!allow || node === undefined || !lead?.isPromotable) return [];
  const times = windowHours === null ? [[]] : hourSpans(windowHours).map((hours) => [{ hours }]);
  return times.map((time, index) => ({
    id: `${lead.id}.failback.${index}`,
    resource: lead.id,
    role: "Promoted",
    score: failbackScore,
    match: "and",
    conditions: [{ attribute: "#uname", operation: "eq", value: node }, ...time],
  }));
}
