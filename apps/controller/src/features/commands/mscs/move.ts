/** `mscs.move` is the original way to move a group. It sends a normal command and waits for the result. */
import type { Actor, ApiContext, CommandOutcome } from "@bulkhead/api";
import type { PairOperation } from "@bulkhead/core/mscs";
import type { CommandResult } from "@bulkhead/protocol";
import { outcomeOf } from "../outcomes.ts";
import { command } from "./command.ts";
import type { MscsServiceOptions } from "./pairs.ts";

function codeOf({ state, steps }: PairOperation): CommandResult["code"] {
  if (state === "done") return steps.length === 0 ? "already" : "ok";
  return state === "running" ? "timeout" : state;
}

export async function move(
  options: MscsServiceOptions,
  actor: Actor,
  { cluster, group, to, confirm = false }: Parameters<ApiContext["mscs"]["move"]>[1],
): Promise<CommandOutcome> {
  const object = { kind: "group", name: group } as const;
  const order = { verb: "move", object, to, mode: null, deadlineS: null } as const;
  const answer = await command(options, actor, { cluster, order, confirm, isAwaited: true });
  if ("missing" in answer)
    return outcomeOf(cluster, { code: "not-found", message: `${answer.missing} does not exist.` });
  if ("refusals" in answer) {
    const [refusal] = answer.refusals;
    return outcomeOf(cluster, {
      code: "refused",
      message: refusal?.message ?? "",
      ...(refusal && { refusal }),
    });
  }
  const { node, ...act } = answer;
  const outcome = outcomeOf(node, { code: codeOf(act), message: act.message, data: act });
  return act.isUnconfirmed ? { ...outcome, isUnconfirmed: true } : outcome;
}
