/** Decides whether the servers that a command has started pass their probes. */
import { type MscsGroup, type MscsPolicy, namesOf, type PairCommand, resourceType } from "../mscs/index.ts";
import { detectionMs, probesOf } from "../probes/index.ts";
import { movesGroups } from "./moves.ts";
import { isSuspectFromOutside } from "./outside.ts";
import { isServed, type Service } from "./service.ts";

/** The groups with probes that the command may start. A command for a node doesn't answer for what was broken before. */
export function probedGroups(
  { groups }: MscsPolicy,
  order: PairCommand,
  before: readonly Service[],
): MscsGroup[] {
  if (!movesGroups(order) && order.verb !== "online" && order.verb !== "restart") return [];
  const isNamed = order.object.kind === "group" || order.object.kind === "resource";
  return groups.filter(
    ({ name, resources }) =>
      resources.some((each) => probesOf(each).length > 0) &&
      (isNamed ? namesOf(order).group === name : before.some((one) => one.name === name && isServed(one))),
  );
}

/** How long their servers may take to pass for the first time. */
export function firstPassMaxMs(groups: readonly MscsGroup[]): number {
  const probed = groups.flatMap(({ resources }) => resources).filter((each) => probesOf(each).length > 0);
  return Math.max(
    ...probed.map(
      (each) =>
        1_000 * (each.pendingTimeoutS ?? resourceType(each.type).defaults.pendingTimeoutS) +
        detectionMs(each),
    ),
  );
}

export function isStarting({ cause }: Service): boolean {
  return cause === "pending" || cause === "transition";
}

export function hasFailedToStart(service: Service): boolean {
  return (
    isStarting(service) ||
    service.cause === "probe-unable" ||
    (service.affectsClients && !service.isPlanned && !isSuspectFromOutside(service))
  );
}
