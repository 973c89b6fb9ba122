/**
 * Pacemaker stops for good when it hears that its own node was fenced. In a drill, that happens if the device resets nothing, or if
 * the node boots before its peer has noticed the loss.
 */

import type { CommandResult } from "@bulkhead/protocol";
import { type Execute, executeOk } from "@bulkhead/runtime";

/** CRM_EX_FATAL. */
const shutOutStatus = "100";

/** Starts Pacemaker only in that case, so that a drill still finds one that does not start at boot. */
export async function handleRejoin(run: Execute): Promise<CommandResult> {
  const status = await executeOk(run, [
    "systemctl",
    "show",
    "--value",
    "--property=ExecMainStatus",
    "pacemaker",
  ]);
  if (status.trim() !== shutOutStatus) return { code: "failed", message: "Pacemaker was not shut out." };
  await executeOk(run, ["systemctl", "start", "--no-block", "pacemaker"]);
  return { code: "ok", message: "" };
}
