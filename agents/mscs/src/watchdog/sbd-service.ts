/** Starts and stops sbd under a running Corosync. Its unit refuses both when it is asked directly. */
import { type Execute, executeOk } from "@bulkhead/pacemaker";
import { hasAnyWatchdog, isSoftdog, isWatching, sbdPid } from "./device.ts";

/** Changing a unit makes systemd reload all units, which is slow on a busy machine. */
const options = { timeoutMs: 90_000 };

export type SbdService = ReturnType<typeof createSbdService>;

export function createSbdService(run: Execute) {
  const isEnabled = async () => (await run("systemctl", ["is-enabled", "sbd"])).stdout.trim() === "enabled";
  return {
    hasAnyWatchdog,
    isSoftdog,
    isWatching,
    isRunning: async (): Promise<boolean> => (await sbdPid()) !== null,
    hasFailed: async (): Promise<boolean> => (await run("systemctl", ["is-failed", "sbd"])).code === 0,
    /** Corosync and Pacemaker require an enabled sbd, so Pacemaker cannot start without it. */
    async setEnabled(isWanted: boolean): Promise<void> {
      if ((await isEnabled()) !== isWanted)
        await executeOk(run, ["systemctl", isWanted ? "enable" : "disable", "sbd"], options);
    },
    async reloadUnits(): Promise<void> {
      await executeOk(run, ["systemctl", "daemon-reload"], options);
    },
    /** Starting a unit that is already running starts the units that it requires. Does not wait for sbd. */
    async start(): Promise<void> {
      await this.resetFailed();
      await executeOk(run, ["systemctl", "start", "corosync"], options);
    },
    /** On SIGTERM, sbd stops the watchdog's timer and exits. */
    async terminate(): Promise<void> {
      await run("systemctl", ["kill", "--kill-who=main", "--signal=TERM", "sbd"]);
    },
    /** The unit's stop command fails if sbd has already exited. */
    async resetFailed(): Promise<void> {
      await run("systemctl", ["reset-failed", "sbd"]);
    },
  };
}
