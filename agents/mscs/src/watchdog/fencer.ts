/**
 * Makes sure that pacemaker-fenced can use the watchdog. If the CIB is slow to answer at startup, that daemon continues without
 * it for good. It then finds no way to fence a lost node, while the CIB says that the watchdog does.
 */
import { watchdogId } from "@bulkhead/core/mscs";
import { runningDaemons } from "@bulkhead/pacemaker";
import { type Clock, type Execute, executeOk, type Logger, missingPrograms } from "@bulkhead/runtime";

/** The daemon may fail and start again at any time. */
const periodMs = 60_000;
/** Time for a daemon that has just started, or for a new setting, to register the watchdog. */
const graceMs = 10_000;

export interface Fencer {
  lacksWatchdog(): Promise<boolean>;
  restart(): Promise<void>;
}

export function createFencer(run: Execute): Fencer {
  return {
    async lacksWatchdog() {
      // Pacemaker versions without this program don't list the watchdog.
      if ((await missingPrograms(["fence_watchdog"])).length > 0) return false;
      const list = await executeOk(run, ["stonith_admin", "--list-registered", "--output-as=xml"]);
      return !list.includes(`>${watchdogId}<`);
    },
    /** pacemakerd starts it again, and no resource is affected. */
    async restart() {
      for (const { pid } of await runningDaemons(["pacemaker-fenced"]))
        if (pid !== null) process.kill(pid, "SIGTERM");
    },
  };
}

/** Call the returned function on every view in which Pacemaker relies on the watchdog. */
export function createFencerCheck(fencer: Fencer, clock: Clock, log: Logger): () => Promise<void> {
  let checkAt = Number.NEGATIVE_INFINITY;
  let wasLacking = false;
  return async () => {
    if (clock.monotonicMs() < checkAt) return;
    checkAt = clock.monotonicMs() + graceMs;
    const isLacking = await fencer.lacksWatchdog();
    const isBroken = isLacking && wasLacking;
    wasLacking = isLacking && !isBroken;
    checkAt = clock.monotonicMs() + (wasLacking ? graceMs : periodMs);
    if (!isBroken) return;
    log.warn({}, "pacemaker-fenced has not loaded the watchdog; restarting it");
    await fencer.restart();
  };
}
