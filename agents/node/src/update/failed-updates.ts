/** Why the last update of the agent was taken back, for the agent that runs again to tell. */
import { type FailedUpdate, parsed, unreadable } from "@bulkhead/protocol";
import { createLedger, type Ledger } from "@bulkhead/runtime";
import * as z from "zod";

const failedUpdate = z.object({ release: z.string(), problem: z.string() });

export function failedUpdates(path: string): Ledger<FailedUpdate> {
  return createLedger(path, (plain) => {
    const outcome = failedUpdate.safeParse(plain);
    return outcome.success ? parsed(outcome.data) : unreadable("it describes no update");
  });
}

/** Null = it went well, or was made good since. `release`: the one that runs. */
export function lastFailure(path: string, release: string | null): FailedUpdate | null {
  const entry = failedUpdates(path).read();
  return entry.kind === "good" && entry.value.release !== release ? entry.value : null;
}
