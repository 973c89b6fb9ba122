/** The state of a controller. */
import { listed } from "@bulkhead/core/fleet";
import type { ControllerView } from "../context-controllers.ts";
import type { Condition } from "./condition.ts";

export function controllerCondition({ state, problem, unreachedBy, publicUrl }: ControllerView): Condition {
  if (state === "offline") {
    const why =
      "It has no connection to the active controller. Start it, or forget it if it is gone for good.";
    return { role: "warn", word: "Offline", why };
  }
  const unreached = `${listed(unreachedBy)} cannot reach ${publicUrl}. Check name, firewall and certificate from there.`;
  const why = problem ?? (unreachedBy.length > 0 ? unreached : null);
  return { role: why === null ? "ok" : "warn", word: state === "active" ? "Active" : "Standby", why };
}
