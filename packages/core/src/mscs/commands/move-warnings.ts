/** What the groups that a command moves would leave behind, or lack on their new node. */
import { setupGaps, takeoverLosses } from "../checks/catalog.ts";
import { gapText, type NodeReadiness } from "../checks/check.ts";
import type { CommandContext } from "./context.ts";
import { followingMoves, type GroupMove } from "./group-links.ts";
import { groupViewOf, peerOf } from "./objects.ts";
import { isDrainCommand } from "./takeover-guard.ts";

/** The command must be resolved. */
export function moveWarnings(context: CommandContext, reports: readonly NodeReadiness[]): string[] {
  const { policy, view } = context;
  const moves = requestedMoves(context)
    .flatMap((move) => [move, ...followingMoves(policy, view, move)])
    .filter(({ group, to }) => (groupViewOf(view, group)?.owner ?? to) !== to);
  const gaps = setupGaps({ policy, reports }).filter(
    (gap) =>
      gap.severity === "error" && moves.some(({ group, to }) => gap.group === group && gap.node === to),
  );
  const losses = takeoverLosses({ policy, reports }).filter(
    (loss) => loss.lostIn === "move" && moves.some(({ group }) => group === loss.group),
  );
  return [...gaps.map((gap) => `${gapText(gap)}.`), ...losses.map(({ message }) => message)];
}

function requestedMoves({ policy, order }: CommandContext): GroupMove[] {
  const { verb, mode, object, to } = order;
  if (verb === "move" || verb === "moveBack") return to === null ? [] : [{ group: object.name, to }];
  if (isDrainCommand(order))
    return policy.groups.map(({ name }) => ({ group: name, to: peerOf(policy, object.name) ?? "" }));
  const returning = verb === "resume" && mode === "immediate" ? policy.groups : [];
  return returning
    .filter(({ preferredOwners }) => preferredOwners[0] === object.name)
    .map(({ name }) => ({ group: name, to: object.name }));
}
