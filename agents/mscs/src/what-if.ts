/**
 * Handles `mscs.whatIf` and `mscs.drift`, which query Pacemaker's scheduler and configuration. Both are
 * read-only.
 */

import { withPostgresPrograms } from "@bulkhead/agent-postgresql/programs";
import type { MscsPolicy } from "@bulkhead/core/mscs";
import { resolveSecrets } from "@bulkhead/core/secrets";
import { type PacemakerRunner, simulate } from "@bulkhead/pacemaker";
import { type CommandResult, parseWhatIf, type WhatIfArguments } from "@bulkhead/protocol";
import { execute } from "@bulkhead/runtime";

/**
 * Returns a `Prediction`. `args` has `event`, `policy` and `state` as JSON, and `from`, which is `live` for
 * the running pair or `planned` for one that may not exist yet. `runner` is null if this node is not in a
 * Bulkhead pair. `secrets` holds the values that replace the policy's references in the live CIB.
 */
export async function handleWhatIf(
  runner: PacemakerRunner | null,
  args: Record<string, string>,
  secrets: Record<string, string> = {},
): Promise<CommandResult> {
  const question = parseWhatIf(args);
  if (!question.ok) return { code: "bad-params", message: question.problem };
  const isLive = args["from"] !== "planned";
  if (isLive && runner === null) {
    return {
      code: "refused",
      message: "This node is not running a pair, so there is no live state to simulate",
    };
  }
  const live = isLive && runner !== null ? await runner.cib() : null;
  const data = await simulate(execute, {
    ...(await resolved(resolveSecrets(question.value, secrets))),
    live,
  });
  return { code: "ok", message: "Prediction from Pacemaker's scheduler", data };
}

/** Resolves program paths as this node would when applying the policy, so that they match the live CIB. */
async function resolved({ event, policy, state }: WhatIfArguments): Promise<WhatIfArguments> {
  const next =
    event.kind === "policy" ? { ...event, policy: await withPostgresPrograms(event.policy) } : event;
  return { event: next, policy: await withPostgresPrograms(policy), state };
}

/** Returns the `{ lines, foreign }` part of `DriftAnswer`. Rejects if Pacemaker is down. */
export async function handleDrift(runner: PacemakerRunner, policy: MscsPolicy): Promise<CommandResult> {
  const { differences, foreign, isSamePolicy } = await runner.inspect(policy);
  const message = isSamePolicy
    ? "Manual changes since the policy was written"
    : "Pacemaker has a different policy. This one is still being written, or the other node wrote a newer one";
  return { code: "ok", message, data: { lines: differences, foreign } };
}
