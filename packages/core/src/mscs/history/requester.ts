/** Finds the command behind a failover. Only the node that ran a command knows of it, so its peer can only guess. */
import type { PairOperation } from "../commands/command.ts";
import { neededGroups, tiedGroups } from "../commands/group-links.ts";
import { namesOf } from "../commands/objects.ts";
import type { ClusterView } from "../live/view.ts";
import type { MscsPolicy } from "../types.ts";
import { commandCause } from "./cause.ts";
import type { FailoverCause, FailoverRecord } from "./failovers.ts";

type Verb = PairOperation["order"]["verb"];

/** For each cause that a node derives without a command: the commands that look like it. A fault is never among them. */
const lookalikes: Partial<Record<FailoverCause, readonly Verb[]>> = {
  pause: ["pause"],
  move: ["move", "moveBack", "resume"],
  failback: ["move", "moveBack", "resume"],
  "offline-ordered": ["offline"],
  "online-ordered": ["online"],
  unknown: ["move", "moveBack", "pause", "offline", "online"],
};

/** A node reads Pacemaker's state a little late, and its clock is only known roughly. */
const slackMs = 3_000;

interface Pair {
  policy: MscsPolicy;
  view: ClusterView;
  /** Of both nodes, by the same clock as the record. */
  operations: readonly PairOperation[];
}

/** Null if the record already has its user, or if no command explains it. */
export function requestedCause(
  record: FailoverRecord,
  { policy, view, operations }: Pair,
): Pick<FailoverRecord, "cause" | "detail" | "by"> | null {
  const verbs = record.by === undefined ? lookalikes[record.cause] : undefined;
  if (!verbs) return null;
  const { group, from, to } = record;
  const isAboutIt = ({ order }: PairOperation): boolean => {
    if (order.verb === "pause") return order.mode === "drain" && order.object.name === from;
    if (order.verb === "resume") return order.object.name !== from;
    const named = namesOf(order).group;
    if (named === group) return order.to === null || (order.to !== from && order.to === (to ?? order.to));
    return [...tiedGroups(policy, view, group), ...neededGroups(policy, group)].includes(named);
  };
  const [found] = operations
    .filter((one) => verbs.includes(one.order.verb) && ranAt(one, record.startedAt) && isAboutIt(one))
    .toSorted((a, b) => b.startedAt - a.startedAt);
  if (!found) return null;
  const { order, by } = found;
  const via = order.object.kind === "node" ? group : namesOf(order).group;
  const cause = commandCause({ verb: order.verb, by, ...(via !== group && { via }) }, record);
  return cause && { ...cause, by };
}

function ranAt({ state, startedAt, endedAt, deadlineAt }: PairOperation, at: number): boolean {
  return state !== "refused" && at >= startedAt - slackMs && at <= (endedAt ?? deadlineAt) + slackMs;
}
