/** The status label of a controller. */
import { formatList } from "@bulkhead/core/fleet";
import type { ControllerView } from "../context-controllers.ts";
import type { Condition } from "./condition.ts";

export function controllerCondition({ state, problem, unreachedBy, publicUrl }: ControllerView): Condition {
  if (state === "offline") {
    const why = "Not connected to the active controller. Start it, or forget it if it has been retired.";
    return { role: "warn", word: "Offline", why };
  }
  const unreached = `${formatList(unreachedBy)} cannot reach ${publicUrl}. Check DNS, the firewall and the certificate from there.`;
  const why = problem ?? (unreachedBy.length > 0 ? unreached : null);
  return {
    role: why === null ? "ok" : "warn",
    word: state === "active" ? "Active" : "Standby controller",
    why,
  };
}
