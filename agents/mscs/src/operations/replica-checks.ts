/** Has the resource agents of replicated PostgreSQL check their nodes, just before a command stops a primary. */
import { withoutPeriod } from "@bulkhead/core/fleet";
import {
  type ClusterView,
  dependentGroups,
  type GroupMove,
  groupPolicyOf,
  groupViewOf,
  namesOf,
  resourceId,
  withDependencies,
} from "@bulkhead/core/mscs";
import type { OperationStep, PlanInput } from "./plan.ts";

interface CheckedInstance {
  group: string;
  resource: string;
  node: string;
}

export function takeoverChecks(input: PlanInput, moves: readonly GroupMove[]): OperationStep[] {
  const targets = moves
    .filter(({ group, to }) => groupViewOf(input.before, group)?.owner !== to)
    .flatMap(({ group, to }) => runningInstances(input, group).filter(({ node }) => node === to));
  return checkSteps(input, targets, { ability: "take over", kinds: ["risk", "start-error"] });
}

/** A restart also stops whatever depends on its object. */
export function restartChecks(input: PlanInput): OperationStep[] {
  const { policy } = input.tools;
  const { group, resource } = namesOf(input.command);
  const own = groupPolicyOf(policy, group);
  const targets = [
    ...runningInstances(input, group).filter(
      (target) => resource === null || (own && withDependencies(own, target.resource).includes(resource)),
    ),
    ...dependentGroups(policy, group).flatMap((name) => runningInstances(input, name)),
  ];
  return checkSteps(input, targets, { ability: "start again", kinds: ["start-error"] });
}

function runningInstances({ tools: { policy }, before }: PlanInput, group: string): CheckedInstance[] {
  return (groupPolicyOf(policy, group)?.resources ?? [])
    .filter(({ type }) => type === "replicatedPostgresql")
    .flatMap(({ name }) => policy.nodes.map(({ node }) => ({ group, resource: name, node })))
    .filter((target) => isRunning(before, target));
}

function isRunning(view: ClusterView, { group, resource, node }: CheckedInstance): boolean {
  const seen = groupViewOf(view, group)?.resources.find(({ name }) => name === resource);
  return seen?.instances?.some((item) => item.node === node && item.state === "online") ?? false;
}

/** `kinds` are the attributes whose messages stop the command. */
function checkSteps(
  { tools: { actions, policy } }: PlanInput,
  targets: readonly CheckedInstance[],
  { ability, kinds }: { ability: string; kinds: readonly string[] },
): OperationStep[] {
  return targets.map((target) => {
    const { group, resource, node } = target;
    const id = resourceId(group, resource, policy.engine);
    const subject = `${group}/${resource} on ${node}`;
    return {
      text: `Checking that ${subject} can ${ability}`,
      begin: () => actions.request(id, node, "check"),
      hasNews: async () => !(await actions.isRequested(id, node)),
      async progress(view) {
        if (await actions.isRequested(id, node))
          return {
            state: isRunning(view, target) ? "waiting" : "failed",
            message: `${subject} has not answered`,
          };
        for (const kind of kinds) {
          const cause = await actions.reported(id, node, kind);
          if (cause === "") continue;
          const fault = `${cause} ${await actions.reported(id, node, `fix-${kind}`)}`.trim();
          const message = `Nothing was stopped, because ${subject} cannot ${ability}. ${withoutPeriod(fault)}`;
          return { state: "failed", message, isFinal: true };
        }
        return { state: "done", message: `${subject} can ${ability}` };
      },
    };
  });
}
