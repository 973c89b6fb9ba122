/**
 * Handles `mscs.holdDemotion`. While a file exists, the resource agent keeps the primary serving just before its shutdown (`await_pause`
 * in ocf/replicated/requests.sh). It empties the file when it gets there. systemd removes the file if this agent stops.
 */
import { rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { demotionHoldS, heldPrimary, type MscsPolicy } from "@bulkhead/core/mscs";
import type { CommandResult } from "@bulkhead/protocol";
import { serviceDirectory } from "@bulkhead/runtime";

/** Other groups may have to stop first. */
const maxWaitMs = 900_000;
const timers = new Map<string, NodeJS.Timeout>();

/** `step` is `set`, `await` or `release`. `await` succeeds once the demotion is waiting. */
export async function holdDemotion(
  policy: MscsPolicy,
  { group = "", step }: Record<string, string>,
  directory: string | null = serviceDirectory(),
): Promise<CommandResult> {
  const id = heldPrimary(policy, group);
  if (id === null || directory === null)
    return { code: "refused", message: `${group} cannot wait for a pause.` };
  const file = join(directory, `hold-demotion-${id}`);
  const size = (): number | undefined => statSync(file, { throwIfNoEntry: false })?.size;
  const release = (): void => rmSync(file, { force: true });
  if (step === "await") {
    while (size()) await sleep(20);
    return { code: size() === 0 ? "ok" : "failed", message: "" };
  }
  clearTimeout(timers.get(id));
  if (step === "set") {
    writeFileSync(file, `${demotionHoldS}\n`);
    timers.set(id, setTimeout(release, maxWaitMs).unref());
  } else release();
  return { code: "ok", message: "" };
}
