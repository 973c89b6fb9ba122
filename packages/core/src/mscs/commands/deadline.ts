/** Computes how long a command may run before it times out. */

import { type CibModel, type CibPrimitive, primitivesOf } from "../pacemaker/cib-model.ts";
import { limitSeconds } from "../time-limits.ts";
import type { PairCommand } from "./command.ts";
import { namesOf } from "./objects.ts";
import { pairCommandSpec } from "./table.ts";

const maxDeadlineS = 6 * 3600;

/**
 * The deadline in seconds, based on the pending timeouts of the affected resources. The command's `deadlineS`
 * takes precedence. `others` are the groups that stop, start or move along with its group.
 */
export function commandDeadlineS(
  model: CibModel,
  command: PairCommand,
  { tokenMs, others = [] }: { tokenMs: number; others?: readonly string[] },
): number {
  // A resource's dependents stop and start with it, so count the whole group.
  const members = [namesOf(command).group, ...others].flatMap((name) => primitivesOf(model, name));
  const own = pairCommandSpec(command.verb).deadlineS?.(pendingS(primitivesOf(model)), command.mode);
  return (
    command.deadlineS ??
    Math.min(maxDeadlineS, own ?? limitSeconds("commandOverhead", tokenMs) + pendingS(members))
  );
}

function pendingS(items: readonly CibPrimitive[]): number {
  const operations = items.flatMap((item) => item.operations);
  return operations
    .filter(({ name }) => ["start", "stop", "promote", "demote"].includes(name))
    .reduce((sum, { timeoutS }) => sum + timeoutS, 0);
}
