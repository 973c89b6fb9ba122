/** Checks from outside that clients can reach the groups that a command has moved, and moves them back otherwise. */
import { errorText, shellWord } from "@bulkhead/core/fleet";
import type { MscsPolicy, PairCommand } from "@bulkhead/core/mscs";
import {
  failedMoves,
  isUndone,
  movesGroups,
  type Placement,
  placementsOf,
  undoText,
} from "@bulkhead/core/services";
import type { Review } from "../../cluster-events/operation-reviews.ts";
import { firstOf } from "./first-of.ts";
import type { MscsServiceOptions } from "./pairs.ts";

interface Move {
  policy: MscsPolicy;
  order: PairCommand;
  /** Runs a command to its end, without a review. Resolves to its error, or to null. */
  run(order: PairCommand): Promise<string | null>;
  /** Whether the controller would accept the command now. */
  isPossible(order: PairCommand): boolean;
}

/** Call it before the command is sent. Null if no observer could tell whether it does harm. */
export function reviewOf(options: MscsServiceOptions, move: Move): Review | null {
  const { verifier, log } = options;
  if (!movesGroups(move.order)) return null;
  const before = placementsOf(verifier.of(move.policy.cluster).filter(({ id }) => verifier.hasWorked(id)));
  if (before.length === 0) return null;
  return () =>
    review(options, move, before).catch((error: unknown) => {
      log.error({ err: error }, "could not review a move");
      return `The move could not be verified: ${errorText(error)}`;
    });
}

async function review(
  options: MscsServiceOptions,
  move: Move,
  before: readonly Placement[],
): Promise<string | null> {
  const { verifier } = options;
  const { policy, order } = move;
  const failed = await firstOf(options, () => failedMoves(before, verifier.of(policy.cluster)));
  if (!failed)
    return `The move has finished, but no outside check has confirmed it. Run bulkhead status ${shellWord(policy.cluster)}.`;
  const [first] = failed;
  if (!first) return null;
  const services = verifier
    .of(policy.cluster)
    .filter(({ name }) => failed.some(({ group }) => group === name));
  const plain = { to: null, mode: null, deadlineS: null };
  const undo: PairCommand[] = [
    ...(order.verb === "pause"
      ? [{ ...plain, verb: "resume", object: order.object, mode: "none" } as const]
      : []),
    ...failed.map(
      ({ group, from }) =>
        ({ ...plain, verb: "move", object: { kind: "group", name: group }, to: from }) as const,
    ),
  ];
  const errors: string[] = [];
  for (const command of undo) {
    // A node that was just resumed must be reported as up, and its replica must have caught up.
    if (order.verb === "pause" && command.verb === "move")
      await firstOf(options, () => move.isPossible(command) || null);
    const error = await move.run(command);
    if (error !== null) errors.push(error);
  }
  const isConfirmed =
    errors.length === 0 &&
    (await firstOf(options, () => isUndone(failed, verifier.of(policy.cluster)) || null)) !== null;
  return undoText(services, { from: first.from, errors, isConfirmed });
}
