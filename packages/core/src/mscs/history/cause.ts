/** Derives the cause of a failover from its evidence. Without evidence, the cause is `unknown`. */
import type { PairOperation } from "../commands/command.ts";
import { pairCommandSpec } from "../commands/table.ts";
import type { Evidence } from "./evidence.ts";
import type { FailoverCause, FailoverRecord } from "./failovers.ts";

export interface Cause {
  cause: FailoverCause;
  detail: string;
  by: string | null;
}

export interface CauseInput {
  group: string;
  from: string | null;
  to: string | null;
  outcome: FailoverRecord["outcome"];
}

/**
 * Returns the first match, in this order: a command, a reason for stopping, a restart, a problem on the
 * owner, anything else. A command that was over moves a running group only if nothing else did.
 */
export function causeOf(evidence: Evidence, input: CauseInput): Cause {
  const command = evidence.act && commandCause(evidence.act, input);
  const event = stopCause(evidence, input) ?? restartCause(evidence, input) ?? ownerCause(evidence, input);
  const found = evidence.act?.isLate && input.from !== null ? (event ?? command) : (command ?? event);
  return found ?? fallbackCause(evidence, input);
}

export function commandCause(
  act: Pick<NonNullable<Evidence["act"]>, "verb" | "by" | "via">,
  input: CauseInput,
): Cause | null {
  const { cause } = pairCommandSpec(act.verb);
  if (cause === undefined) return null;
  const text = act.via === undefined ? commandText(act.verb, input) : `It followed group ${act.via}`;
  return { cause, detail: `${text}, requested by ${act.by}`, by: act.by };
}

function commandText(verb: PairOperation["order"]["verb"], { from, to }: CauseInput): string {
  switch (verb) {
    case "pause":
      return `${from ?? "Its owner"} was paused`;
    case "evict":
      return `${from ?? "Its owner"} was evicted`;
    case "resume":
      return `${to ?? "A node"} was resumed, and the group failed back to it`;
    case "fail":
      return "A failure was simulated";
    case "clear":
      return "Its failures were cleared";
    case "offline":
      return "It was taken offline";
    case "online":
      return "It was brought online";
    default:
      return to === null ? "It was moved" : `It was moved to ${to}`;
  }
}

function stopCause(evidence: Evidence, { to, outcome }: CauseInput): Cause | null {
  if (evidence.halted) return automaticCause("limit", "It exceeded its failover limit and stays offline");
  if (evidence.ordered && to === null)
    return automaticCause("offline-ordered", "It was taken offline with another tool or from the other node");
  if (evidence.noQuorum && outcome !== "online" && evidence.fencedBy === null && !evidence.boot)
    return automaticCause("quorum-lost", "The pair had no quorum, so no group could run");
  return null;
}

/**
 * Checked before `ownerCause`, because a node that shuts down ends up missing, and a node that boots first
 * sees its peer as lost.
 */
function restartCause(evidence: Evidence, { from }: CauseInput): Cause | null {
  const { boot, shutDown, fencedBy, failure } = evidence;
  if (from === null) return null;
  if (shutDown === true && fencedBy === null && failure === null)
    return automaticCause(
      "node-shutdown",
      `${from} was shut down or rebooted, or Pacemaker was stopped there`,
    );
  if (!boot) return null;
  if (boot.wasClean)
    return from === boot.node
      ? automaticCause("node-shutdown", `${from} was shut down or rebooted`)
      : automaticCause("pair-start", `It stopped on ${from} while ${boot.node} was shut down`);
  const site =
    from === boot.node ? "" : `, and the group stopped on ${from} too, as when the whole site loses power`;
  return automaticCause("power-loss", `${boot.node} lost power or crashed${site}`);
}

function ownerCause(evidence: Evidence, { from }: CauseInput): Cause | null {
  const { fencedBy, failure } = evidence;
  if (from === null) return failure === null ? null : automaticCause("resource-failed", failure);
  const fenced = fencedBy === null ? "" : fencedBy === "" ? " and fenced" : ` and fenced by ${fencedBy}`;
  if (fencedBy !== null && evidence.stopFailed)
    return automaticCause(
      "node-fenced",
      `${failure ?? "A resource failed to stop"}; ${from} was fenced as a result`,
    );
  if (evidence.lost || fencedBy !== null) return automaticCause("node-lost", `${from} was lost${fenced}`);
  if (failure !== null) return automaticCause("resource-failed", failure);
  if (evidence.drained)
    return automaticCause("pause", `${from} was paused with another tool or from the other node`);
  return null;
}

function fallbackCause(evidence: Evidence, { from, to }: CauseInput): Cause {
  if (from === null && evidence.wasOrdered)
    return automaticCause("online-ordered", "It is no longer set to offline");
  if (from === null && evidence.hadFailed)
    return automaticCause("resource-failed", "It was retried after a failure");
  if (from === null && (evidence.isFirst || evidence.noQuorum))
    return automaticCause("pair-start", "The pair started or regained quorum, or the group is new");
  if (from === null && to !== null && to === evidence.returned)
    return automaticCause("pair-start", `${to} is back and can run the group`);
  if (to !== null && to === evidence.failbackTo)
    return automaticCause("failback", `It failed back to its preferred owner, ${to}`);
  if (evidence.isStarted) return automaticCause("pair-start", "Pacemaker restarted on one or both nodes");
  if (evidence.isEdited && evidence.isNewPolicy) return automaticCause("policy", "A new policy was applied");
  if (evidence.isEdited)
    return automaticCause("move", "It was moved with another tool or from the other node");
  return automaticCause("unknown", "This node could not determine the cause");
}

function automaticCause(cause: FailoverCause, detail: string): Cause {
  return { cause, detail, by: null };
}
