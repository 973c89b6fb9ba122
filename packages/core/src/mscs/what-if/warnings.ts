/** Warnings that accompany a what-if outcome, such as lost protection and nearly exhausted limits. */

import { serviceId } from "../../fleet/index.ts";
import { getOwn } from "../../fleet/records.ts";
import { pairChecks } from "../checks/catalog.ts";
import { watchdogWarnings } from "../checks/fencing.ts";
import { failsBackImmediately } from "../pacemaker/compile-cib.ts";
import type { MscsGroup } from "../types.ts";
import type { GroupOutcome } from "./prediction.ts";
import { isFailure, type Scenario } from "./reasons.ts";

/** Returns the warnings, most severe first. */
export function warningsOf(scenario: Scenario, outcomes: readonly GroupOutcome[]): string[] {
  if (scenario.state.isMaintenance)
    return [
      "The pair is in maintenance: Pacemaker is not monitoring it. Turn maintenance off to restore protection.",
      ...watchdogWarnings({ ...scenario, membership: { ...scenario.membership, lost: [] } }),
    ];
  return [
    ...pairChecks.flatMap(({ whatIf }) => whatIf?.(scenario) ?? []),
    ...groupWarnings(scenario, outcomes),
  ];
}

function groupWarnings({ policy, state, event }: Scenario, outcomes: readonly GroupOutcome[]): string[] {
  return outcomes.flatMap((outcome) => {
    const group = policy.groups.find((item) => item.name === outcome.group);
    if (group === undefined || outcome.verdict !== "moves") return [];
    const id = serviceId(policy.cluster, group.name);
    if (event.kind === "move") return returnWarnings(id, group, outcome.to);
    const left = group.failover.threshold - (getOwn(state.failovers, group.name) ?? 0) - 1;
    if (!isFailure(event) || left > 0) return [];
    return [
      `${id} will have reached its failover limit: another failover within ${group.failover.periodHours} h leaves it offline.`,
    ];
  });
}

/** A group with immediate failback does not stay on the node that it was moved to. */
function returnWarnings(id: string, group: MscsGroup, to: string | null): string[] {
  const [preferred] = group.preferredOwners;
  if (!failsBackImmediately(group) || preferred === undefined || to === preferred) return [];
  return [`${id} fails back immediately: it returns to ${preferred} as soon as the move is done.`];
}
