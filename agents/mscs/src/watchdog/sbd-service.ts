/** Starts and stops sbd under a running Corosync. Its unit refuses both when it is asked directly. */

import { runningDaemons } from "@bulkhead/pacemaker";
import { type Execute, executeOk, unsandboxed } from "@bulkhead/runtime";
import { hasAnyWatchdog, isSoftdog, isWatching, sbdPid } from "./device.ts";
import { driversOf } from "./drivers.ts";

/** Changing a unit makes systemd reload all units, which is slow on a busy machine. */
const options = { timeoutMs: 90_000 };

export type SbdService = ReturnType<typeof createSbdService>;

export function createSbdService(run: Execute) {
  const isEnabled = async () => (await run("systemctl", ["is-enabled", "sbd"])).stdout.trim() === "enabled";
  return {
    driversOf: (device: string): Promise<string[] | null> => driversOf(run, device),
    hasAnyWatchdog,
    isSoftdog,
    isWatching,
    isRunning: async (): Promise<boolean> => (await sbdPid()) !== null,
    hasFailed: async (): Promise<boolean> => (await run("systemctl", ["is-failed", "sbd"])).code === 0,
    /** sbd's timeout in seconds when Pacemaker started, or 0. Pacemaker never reads sbd's settings again. */
    async timeoutKnownToPacemaker(): Promise<number> {
      const [daemon] = await runningDaemons(["pacemaker-controld"]);
      if (!daemon?.running) throw new Error("pacemaker-controld is not running");
      const command = ["sed", "-zn", "s/^SBD_WATCHDOG_TIMEOUT=//p", `/proc/${daemon.pid}/environ`] as const;
      return Number.parseInt(await executeOk(unsandboxed(run), command, options), 10) || 0;
    },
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
