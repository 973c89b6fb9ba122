/** Computes how long a command may run before it times out. */

import { type CibModel, type CibPrimitive, primitivesOf } from "../pacemaker/cib-model.ts";
import type { PairCommand } from "./command.ts";
import { namesOf } from "./objects.ts";

/** Allowance for detection, scheduling and fencing, on top of the resources' own timeouts. */
const overheadS = 30;
/** Timeout for commands that do not wait for resources. */
const shortTimeoutS = 60;
/** Time to stop, reset and restart Pacemaker and Corosync, and to rejoin the pair. */
const rebuildS = 300;
const maxDeadlineS = 6 * 3600;

/**
 * The deadline in seconds, based on the pending timeouts of the affected resources. The command's `deadlineS`
 * takes precedence. `others` are the groups that stop, start or move along with its group.
 */
export function commandDeadlineS(
  model: CibModel,
  command: PairCommand,
  others: readonly string[] = [],
): number {
  return command.deadlineS ?? Math.min(maxDeadlineS, defaultDeadlineS(model, command, others));
}

function defaultDeadlineS(model: CibModel, command: PairCommand, others: readonly string[]): number {
  const { group } = namesOf(command);
  const members = [group, ...others].flatMap((name) => primitivesOf(model, name));
  const all = primitivesOf(model);
  switch (command.verb) {
    case "clear":
      return shortTimeoutS;
    case "maintenance":
      return command.mode === "off" ? shortTimeoutS + pendingS(all) : shortTimeoutS;
    case "pause":
      return command.mode === "keep" ? shortTimeoutS : overheadS + pendingS(all);
    case "confirmOff":
    case "revert":
      return shortTimeoutS + pendingS(all);
    case "resume":
      return command.mode === "immediate" ? shortTimeoutS + pendingS(all) : shortTimeoutS;
    case "recopy":
      return maxDeadlineS;
    case "evict":
    case "rebuild":
      return rebuildS + pendingS(all);
    default:
      // A resource's dependents stop and start with it, so count the whole group.
      return overheadS + pendingS(members);
  }
}

function pendingS(items: readonly CibPrimitive[]): number {
  const operations = items.flatMap((item) => item.operations);
  return operations
    .filter(({ name }) => ["start", "stop", "promote", "demote"].includes(name))
    .reduce((sum, { timeoutS }) => sum + timeoutS, 0);
}
