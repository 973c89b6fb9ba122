/** Waits for an operation to finish and prints its steps as they happen. */

import { setTimeout as pause } from "node:timers/promises";
import { pairCommandSpec, targetName } from "@bulkhead/core/fields";
import type { PairOperation } from "@bulkhead/core/mscs";
import type { Api } from "../../connect.ts";
import { httpStatusOf } from "../../failure.ts";
import { isTerminal } from "../../terminal.ts";

export type StartedOperation = PairOperation & { node: string };

/** Extra time after the operation's deadline, to allow for delivery of the result and for clock skew. */
const graceMs = 30_000;

/** Returns the finished operation, or its last known state on timeout. */
export async function waitForOperation(
  api: Api,
  { cluster, started }: { cluster: string; started: StartedOperation },
  printLine: (line: string) => void,
): Promise<StartedOperation> {
  const end = Date.now() + Math.max(0, started.deadlineAt - started.startedAt) + graceMs;
  let operation = started;
  let printed = 0;
  for (;;) {
    for (const { text } of operation.steps.slice(printed)) printLine(text);
    printed = operation.steps.length;
    if (operation.state !== "running" || Date.now() > end) return operation;
    try {
      operation = await api.mscs.waitForOperation.query({
        cluster,
        id: started.id,
        knownSteps: printed,
        timeoutS: 5,
      });
    } catch (error) {
      if (httpStatusOf(error) !== 404) throw error;
      // Its node may report again. For a pair that was removed, that answer comes at once.
      await pause(1_000);
    }
  }
}

/** The command as it is typed, such as "move-back data/sql". In a pipe, the pair is omitted, as scripts expect. */
export function commandText({ verb, object }: PairOperation["order"], pair?: string): string {
  const name = pair !== undefined && isTerminal() ? targetName(pair, object) : object.name;
  return `${pairCommandSpec(verb).command} ${name}`;
}

/** Formats the result of an operation as one line. */
export function resultText(
  { order, state, message, node, startedAt, endedAt }: StartedOperation,
  pair: string,
): string {
  const took = endedAt === null ? "" : ` (${((endedAt - startedAt) / 1000).toFixed(1)} s)`;
  const what = commandText(order, pair);
  if (state === "running")
    return `${what}: result unknown; ${message} Check the pair with bulkhead mscs show before you retry.`;
  return `${what}: ${state}${took}, ${message} (by ${node})`;
}
