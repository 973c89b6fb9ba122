/** Handles `node.restartUnit`, for the units that the signed policy names as servers or workers. */
import { serverUnits } from "@bulkhead/core/fields";
import { errorText, isServerUnit, isWorkerUnit } from "@bulkhead/core/fleet";
import type { WlbsPolicy } from "@bulkhead/core/wlbs";
import type { CommandResult } from "@bulkhead/protocol";
import type { Systemctl } from "../machine/systemctl.ts";

export async function restartUnit(
  unit: string,
  policy: Pick<WlbsPolicy, "rules" | "workers" | "application"> | null,
  systemctl: Systemctl | undefined,
): Promise<CommandResult> {
  const isServer = policy !== null && serverUnits(policy).includes(unit) && isServerUnit(unit);
  // systemd skips the start of a worker's unit on a host that may not run it.
  const isWorker = policy?.workers?.some((worker) => worker.unit === unit) && isWorkerUnit(unit);
  if (!isServer && !isWorker)
    return { code: "refused", message: "No port rule or worker in this node's policy names that unit." };
  if (!systemctl) return { code: "refused", message: "The agent does not run under systemd." };
  try {
    // systemd refuses to start a unit that has reached its start limit. This fails for a unit that is not loaded.
    await systemctl("reset-failed", unit).catch(() => "");
    await systemctl("restart", unit);
    return { code: "ok", message: `Restarted ${unit}.` };
  } catch (error) {
    const { stderr = "" } = error as { stderr?: string };
    return { code: "failed", message: `${unit} did not start: ${stderr.split("\n")[0] || errorText(error)}` };
  }
}
