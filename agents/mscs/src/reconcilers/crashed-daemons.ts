/**
 * Restarts Corosync and Pacemaker after a crash that they don't recover from, in a pair that cannot count on fencing to reboot the
 * node. For example, pacemakerd 2.1.5 sometimes never restarts pacemaker-based. The groups keep running meanwhile.
 */
import { errorText } from "@bulkhead/core/fleet";
import { type MscsPolicy, needsFencing, waitsForFencing } from "@bulkhead/core/mscs";
import type { DaemonState, PacemakerRunner } from "@bulkhead/pacemaker";
import type { Clock, Logger } from "@bulkhead/runtime";

/** Time for systemd and pacemakerd to restart a daemon themselves. */
const graceMs = 10_000;
/** Longer than the interval of systemd's start limit for Pacemaker. */
const retryMs = 30_000;

interface Options {
  clock: Pick<Clock, "monotonicMs">;
  log: Logger;
  runner: Pick<PacemakerRunner, "units">;
}

type Daemon = Pick<DaemonState, "name" | "running">;

/** Call the returned function on every view. It never rejects. */
export function createDaemonRestarter({
  clock,
  log,
  runner: { units },
}: Options): (policy: MscsPolicy, daemons: readonly Daemon[]) => Promise<void> {
  let dueAt: number | null = null;

  async function restart(missing: string[]): Promise<void> {
    const [corosync, pacemaker] = [await units.stateOf("corosync"), await units.stateOf("pacemaker")];
    // An admin has stopped it, or it is starting or stopping.
    if (corosync !== "failed" && !["active", "failed"].includes(pacemaker)) return;
    // The daemons were missing before this start. A pacemakerd that is killed now can lose track of them, and then never stops.
    if (pacemaker === "active" && (await units.msSinceStart("pacemaker")) < graceMs) {
      dueAt = clock.monotonicMs() + graceMs;
      return;
    }
    log.warn({ missing }, "cluster daemons have crashed; restarting them");
    await units.killMain("pacemaker");
    for (const unit of ["corosync", "pacemaker"] as const) await units.start(unit);
  }

  return async ({ engine, groups, fencing }, daemons) => {
    // qdevice.ts supervises that one.
    const missing = daemons.filter(({ name, running }) => !running && name !== "corosync-qdevice");
    const isUnfenced = !needsFencing(groups) || (fencing === null && !groups.every(waitsForFencing));
    const isOurs = engine === "made" && isUnfenced;
    dueAt = isOurs && missing.length > 0 ? (dueAt ?? clock.monotonicMs() + graceMs) : null;
    if (dueAt === null || clock.monotonicMs() < dueAt) return;
    dueAt = clock.monotonicMs() + retryMs;
    await restart(missing.map(({ name }) => name)).catch((error: unknown) =>
      log.warn({ error: errorText(error) }, "cannot restart the cluster daemons; will retry"),
    );
  };
}
