/** The part of the inventory that describes the operating system and its current boot. */
import { type NodePlatform, osReleaseField } from "@bulkhead/core/fleet";
import type { SystemFacts } from "@bulkhead/protocol";
import { type Clock, type RunCommand, thisBoot } from "@bulkhead/runtime";
import { osReleaseOf } from "../base/system-files.ts";
import { pendingReboot } from "./pending-reboot.ts";

/** A smaller change of the computed boot time is jitter, and would make the agent resend its inventory. */
const clockStepMs = 5_000;
const queryEveryMs = 60_000;

export interface SystemFactsOptions {
  root: string;
  clock: Pick<Clock, "nowMs" | "monotonicMs">;
  run: RunCommand;
  readPlatform?: () => Promise<NodePlatform | null>;
}

/** Files are read on every call. Package queries are repeated once a minute, or at once with `isFresh`. */
export function systemFactsReader({
  root,
  clock,
  run,
  readPlatform,
}: SystemFactsOptions): (options?: { isFresh: boolean }) => Promise<SystemFacts> {
  let bootedAt = 0;
  let query: { atMs: number; output: ReturnType<RunCommand> } | null = null;
  const cachedRun: RunCommand = (file, args) => {
    const atMs = clock.monotonicMs();
    if (query === null || atMs - query.atMs >= queryEveryMs) query = { atMs, output: run(file, args) };
    return query.output;
  };
  return async (options) => {
    if (options?.isFresh) query = null;
    const { bootId, ageMs } = thisBoot();
    const computed = Math.max(0, Math.round(clock.nowMs() - ageMs));
    if (Math.abs(computed - bootedAt) > clockStepMs) bootedAt = computed;
    const osRelease = osReleaseOf(root);
    const name = osReleaseField(osRelease, "PRETTY_NAME") || osReleaseField(osRelease, "NAME") || "Linux";
    const platform = await readPlatform?.();
    return {
      name: name.slice(0, 256),
      bootId,
      bootedAt,
      reboot: await pendingReboot({ root, bootedAt, run: cachedRun }),
      ...(platform && { platform }),
    };
  };
}
