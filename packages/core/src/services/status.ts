/** Constructors that keep `affectsClients` and `isPlanned` consistent with the state. */
import { asFix, type Fix } from "../fixes/fix.ts";
import type { ServiceCause, ServiceState, ServiceStatus } from "./service.ts";

type Create = (cause: ServiceCause, reason: string, fix?: Fix | string | null) => ServiceStatus;

function creator(state: ServiceState, affectsClients: boolean): Create {
  return (cause, reason, fix = null) => ({
    state,
    cause,
    reason,
    ...asFix(fix),
    affectsClients,
    isPlanned: state === "off",
  });
}

export const up: Create = creator("up", false);
/** All clients are served, but with less in reserve. */
export const atRisk: Create = creator("degraded", false);
export const partlyDown: Create = creator("degraded", true);
export const down: Create = creator("down", true);
export const off: Create = creator("off", false);
export const unknown: Create = creator("unknown", false);

/** Turns a node's message into part of a sentence. */
export function phrase(message: string): string {
  return message.trim().replace(/\.$/, "");
}
