/**
 * The agent's unit has ten times the usual CPU weight, for a front host's heartbeats. On a busy node of a pair, the agent's polling
 * would then starve Pacemaker, which kills those of its daemons that don't answer.
 */
import { errorText } from "@bulkhead/core/fleet";
import { execute, executeOk, type Logger, runsAsService } from "@bulkhead/runtime";

/** Pacemaker has systemd's default of 100. `installed` is the value in install.sh.template. */
const weights = { belowPacemaker: 50, installed: 1000 };

/** The weight lasts until the next boot. Never rejects. */
export async function setCpuWeight(weight: keyof typeof weights, log: Logger): Promise<void> {
  if (!runsAsService()) return;
  const property = ["--runtime", "bulkhead-agent", `CPUWeight=${weights[weight]}`];
  await executeOk(execute, ["systemctl", "set-property", ...property]).catch((error: unknown) =>
    log.warn({ error: errorText(error) }, "cannot change the agent's CPU weight"),
  );
}
