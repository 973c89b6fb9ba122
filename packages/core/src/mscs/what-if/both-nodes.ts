/** Describes what an event does to the instances of resources that run on both nodes. */
import { hasPrimary } from "../resources/runs.ts";
import type { MscsGroup } from "../types.ts";
import type { GroupOutcome } from "./prediction.ts";
import type { Scenario } from "./reasons.ts";

/** The explanation for a group without an owner. */
export function bothNodesText(id: string, { verdict, stopped, instances }: GroupOutcome): string {
  const { from = [], to = [] } = instances ?? {};
  const where = to.join(" and ");
  if (to.length === 0) return `${id} ${from.length === 0 ? "stays" : "goes"} offline on both nodes.`;
  if (verdict === "partial") return `${id} runs on ${where}. Offline resources: ${stopped.join(", ")}.`;
  const left = from.filter((node) => !to.includes(node));
  if (left.length > 0) return `${id} stops on ${left.join(" and ")}, and runs on ${where}.`;
  if (verdict === "starts")
    return `${id} comes online on ${to.filter((n) => !from.includes(n)).join(" and ")}.`;
  return `${id} ${verdict === "restarts" ? "has resources that restart, and stays" : "keeps running"} on ${where}.`;
}

/** The scheduler knows only the current promotion scores, which resource agents change as they see fit. */
export function replicaWarnings(
  { policy, state, event }: Scenario,
  outcomes: readonly GroupOutcome[],
): string[] {
  const isAffected = (group: MscsGroup) =>
    event.kind === "nodeReturn" || (event.kind === "resourceFailure" && event.group === group.name);
  return policy.groups.filter(isAffected).flatMap((group) => {
    const owner = outcomes.find((outcome) => outcome.group === group.name)?.to ?? null;
    return group.resources.filter(hasPrimary).flatMap(({ name }) => {
      const object = `${group.name}/${name}`;
      if (event.kind === "nodeReturn" && owner !== event.node && !state.orderedOffline.includes(group.name))
        return [
          `${object} starts on ${event.node} as a replica. It can be promoted once its resource agent allows that.`,
        ];
      return event.kind === "resourceFailure" && event.resource === name
        ? [
            `The resource agent of ${object} decides which node may be promoted after the failure, so the result can differ.`,
          ]
        : [];
    });
  });
}
