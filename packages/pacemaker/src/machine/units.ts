/**
 * The engine's daemons as systemd units. `systemctl` is all that is used of systemd, so that anything which
 * offers the same command will do.
 */
import { EngineError } from "../errors.ts";
import { type Execute, executeOk } from "./execute.ts";
import { thisDistribution } from "./this-distribution.ts";

export type EngineUnit = "corosync" | "corosync-qdevice" | "pacemaker" | "corosync-qnetd";

/** Active while an update of the agent can still be rolled back. */
export const agentUpdateUnit = "bulkhead-agent-update";

/**
 * Pacemaker's stop waits until its groups have moved or stopped; start waits for readiness. Enabling has Debian's tools look through
 * all services, and systemd read all units again: long on a busy machine.
 */
const startTimeoutMs = 90_000;
const stopTimeoutMs = 180_000;

export type Units = ReturnType<typeof createUnits>;

export function createUnits(run: Execute) {
  return {
    /** Starts now and at every boot: the pair must come up without the agent. */
    async start(unit: EngineUnit) {
      if ((await run("systemctl", ["is-enabled", unit])).stdout.trim() !== "enabled")
        await executeOk(run, ["systemctl", "enable", unit], { timeoutMs: startTimeoutMs });
      await executeOk(run, ["systemctl", "start", unit], { timeoutMs: startTimeoutMs }).catch(
        (error: unknown) => explain(unit, error),
      );
    },
    async restart(unit: EngineUnit) {
      await executeOk(run, ["systemctl", "restart", unit], { timeoutMs: startTimeoutMs + stopTimeoutMs });
    },
    /** Stops now and at boot. */
    async stop(unit: EngineUnit) {
      await executeOk(run, ["systemctl", "stop", unit], { timeoutMs: stopTimeoutMs });
      await executeOk(run, ["systemctl", "disable", unit], { timeoutMs: startTimeoutMs });
      // corosync-qdevice ends with an error when it is stopped, and the machine would count as degraded. Nothing failed is no problem.
      await run("systemctl", ["reset-failed", unit]);
    },
    async isActive(unit: EngineUnit | typeof agentUpdateUnit) {
      return (await run("systemctl", ["is-active", unit])).code === 0;
    },
  };
}

function explain(unit: EngineUnit, error: unknown): never {
  if (!(error instanceof EngineError)) throw error;
  throw new EngineError(
    `${unit} did not start: ${error.message}. Look at "journalctl -u ${unit}" and ${thisDistribution().corosyncLogs}/corosync.log on this node`,
    error.code,
  );
}
