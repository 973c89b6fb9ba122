/** Stops the resources that Pacemaker could no longer stop once a policy has changed their parameters. */

import type { MscsPolicy } from "@bulkhead/core/mscs";
import {
  mergeCib,
  modelToWrite,
  stoppedWrongly,
  withChangeBans,
  withoutChangeBans,
} from "@bulkhead/pacemaker";
import { waitUntil } from "@bulkhead/runtime";
import type { SetupTools } from "./bring-up.ts";
import { stopLimitMs } from "./stop-removed.ts";

/** Asking Pacemaker what it is about to do takes two seconds, which would prolong a quick restart. */
const quickStopMs = 3_000;

/** Resolves when the policy can be written. The resources stay stopped until `releaseChangedResources`. */
export async function stopChangedResources(tools: SetupTools, policy: MscsPolicy): Promise<void> {
  const { runner, clock } = tools;
  const [start, untilMs] = [clock.monotonicMs(), clock.nowMs() + stopLimitMs];
  let left: string[] = [];
  const isReady = async (): Promise<boolean> => {
    await runner.edit((live) => {
      left = stoppedWrongly(live, mergeCib(live, modelToWrite(live, policy)));
      return withChangeBans(live, left, untilMs);
    });
    if (left.length === 0) return true;
    // Pacemaker stops nothing that it doesn't manage, as in maintenance mode.
    return clock.monotonicMs() - start > quickStopMs && (await runner.actions.changing()).length === 0;
  };
  if (await waitUntil(tools, stopLimitMs, isReady)) return;
  throw new Error(
    `Could not stop ${left.join(", ")}, which the policy changes, so the policy was not written. Check "crm_mon -1rf" on either node, then apply again`,
  );
}

export function releaseChangedResources({ runner }: SetupTools): Promise<void> {
  return runner.edit(withoutChangeBans);
}
