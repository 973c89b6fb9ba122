/**
 * Controls the Pacemaker and Corosync daemons as systemd units. Only `systemctl` is used, so any compatible
 * replacement works.
 */

import { shellWord } from "@bulkhead/core/fleet";
import { type Execute, executeOk, ProgramError, thisDistribution } from "@bulkhead/runtime/machine";

export type ClusterUnit = "corosync" | "corosync-qdevice" | "pacemaker" | "corosync-qnetd" | "bulkhead-terms";

/** Active while an update of the agent can still be rolled back. */
export const agentUpdateUnit = "bulkhead-agent-update";

/**
 * Stopping Pacemaker waits until its groups have moved or stopped, and starting waits for readiness. Enabling
 * a unit makes Debian's tools scan all services and systemd reload all units, which is slow on a busy
 * machine.
 */
const startTimeoutMs = 90_000;
const stopTimeoutMs = 180_000;

export type Units = ReturnType<typeof createUnits>;

export function createUnits(run: Execute) {
  return {
    /** Starts and enables the unit, because the pair must come up at boot without the agent. */
    async start(unit: ClusterUnit) {
      if ((await run("systemctl", ["is-enabled", unit])).stdout.trim() !== "enabled")
        await executeOk(run, ["systemctl", "enable", unit], { timeoutMs: startTimeoutMs });
      await executeOk(run, ["systemctl", "start", unit], { timeoutMs: startTimeoutMs }).catch(
        (error: unknown) => throwStartError(unit, error),
      );
    },
    async restart(unit: ClusterUnit) {
      await executeOk(run, ["systemctl", "restart", unit], { timeoutMs: startTimeoutMs + stopTimeoutMs });
    },
    /** Stops and disables the unit. */
    async stop(unit: ClusterUnit) {
      await executeOk(run, ["systemctl", "stop", unit], { timeoutMs: stopTimeoutMs });
      await executeOk(run, ["systemctl", "disable", unit], { timeoutMs: startTimeoutMs });
      // corosync-qdevice exits with an error when it is stopped, which would leave systemd degraded. This is
      // harmless if nothing failed.
      await run("systemctl", ["reset-failed", unit]);
    },
    /** Kills only the unit's main process, if there is one. Unlike a stop, this leaves Pacemaker's resources running. */
    async killMain(unit: ClusterUnit) {
      await run("systemctl", ["kill", "--kill-who=main", "--signal=KILL", unit]);
    },
    /** For example `active`, `deactivating` or `failed`. */
    async stateOf(unit: ClusterUnit) {
      return (await run("systemctl", ["is-active", unit])).stdout.trim();
    },
    /** The time since the unit last became active. */
    async msSinceStart(unit: ClusterUnit) {
      const { stdout } = await run("systemctl", [
        "show",
        "--value",
        "-p",
        "ActiveEnterTimestampMonotonic",
        unit,
      ]);
      // Both read CLOCK_MONOTONIC.
      return Number(process.hrtime.bigint()) / 1e6 - Number(stdout) / 1e3;
    },
    async reload() {
      await executeOk(run, ["systemctl", "daemon-reload"], { timeoutMs: startTimeoutMs });
    },
    async isActive(unit: ClusterUnit | typeof agentUpdateUnit) {
      return (await run("systemctl", ["is-active", unit])).code === 0;
    },
  };
}

function throwStartError(unit: ClusterUnit, error: unknown): never {
  if (!(error instanceof ProgramError)) throw error;
  throw new ProgramError(
    `${unit} failed to start: ${error.message}. See "journalctl -u ${shellWord(unit)}" and ${thisDistribution().corosyncLogs}/corosync.log on this node`,
    error.code,
  );
}
