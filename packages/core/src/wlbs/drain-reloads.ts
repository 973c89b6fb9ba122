/** Decides which server units a draining host reloads, and how often (`reloadOnDrain`). */
import { fullUnitName } from "../fleet/index.ts";
import type { PortRule, WlbsStatus } from "./types.ts";

type DrainStatus = Pick<WlbsStatus, "state" | "rules" | "isCountUnknown">;

/** The units whose connections hold a drain. While the host still owns buckets, a disconnected client would only return to it. */
export function unitsToReload(rules: readonly PortRule[], status: DrainStatus): string[] {
  const units = rules.flatMap(({ name, unit, reloadOnDrain }) => {
    const view = reloadOnDrain && status.rules.find((one) => one.name === name);
    if (!view || !unit || view.ownedCount > 0) return [];
    // After a failed probe, a kept connection would get errors for as long as it lasts.
    const isDraining = status.state === "draining" || view.state === "draining" || view.health === "failing";
    return isDraining && (view.openConnections > 0 || status.isCountUnknown) ? [fullUnitName(unit)] : [];
  });
  return [...new Set(units)];
}

/**
 * A client that its affinity keeps on the host can open new connections, so one reload is not enough. Whatever survives ten reloads
 * is probably a download or a WebSocket, which no reload closes.
 */
export function reloadPauseMs(reloads: number): number {
  return reloads < 10 ? 2_000 : 30_000;
}
