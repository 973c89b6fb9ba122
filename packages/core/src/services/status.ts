/** Constructors that keep `affectsClients` and `isPlanned` consistent with the state. */
import { asFix, type Fix } from "../fixes/fix.ts";
import { type Message, render } from "../fleet/index.ts";
import type { Explanation, ServiceCause, ServiceState, ServiceStatus, Status } from "./service.ts";

type Create = (cause: ServiceCause, message: Message<Explanation>) => Status;

function creator(state: ServiceState, affectsClients: boolean): Create {
  return (cause, message) => ({ state, cause, message, affectsClients, isPlanned: state === "off" });
}

export const up: Create = creator("up", false);
/** All clients are served, but with less in reserve. */
export const atRisk: Create = creator("degraded", false);
export const partlyDown: Create = creator("degraded", true);
export const down: Create = creator("down", true);
export const off: Create = creator("off", false);
export const unknown: Create = creator("unknown", false);

export function explain(reason: string, fix: Fix | string | null = null): Explanation {
  return { reason, ...asFix(fix) };
}

export function renderStatus({ state, cause, message, affectsClients, isPlanned }: Status): ServiceStatus {
  return { state, cause, ...render(message), affectsClients, isPlanned };
}

/** Turns a node's message into part of a sentence. */
export function phrase(message: string): string {
  return message.trim().replace(/\.$/, "");
}
