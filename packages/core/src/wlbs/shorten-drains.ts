/** Decides how a draining host gets rid of its connections sooner (`reloadOnDrain` and `drainIdleS`). */
import { fullUnitName } from "../fleet/index.ts";
import type { Connection } from "./data-plane-backend.ts";
import { ruleFor } from "./query/match.ts";
import type { PortRule, WlbsStatus } from "./types.ts";

type DrainStatus = Pick<WlbsStatus, "state" | "rules" | "isCountUnknown">;

/** Whether the rule's connections hold a drain. While the host still owns buckets, a disconnected client would only return to it. */
function holdsDrain({ name }: PortRule, status: DrainStatus): boolean {
  const view = status.rules.find((one) => one.name === name);
  if (!view || view.ownedCount > 0) return false;
  // After a failed probe, a kept connection would get errors for as long as it lasts.
  const isDraining = status.state === "draining" || view.state === "draining" || view.health === "failing";
  return isDraining && (view.openConnections > 0 || status.isCountUnknown === true);
}

export function unitsToReload(rules: readonly PortRule[], status: DrainStatus): string[] {
  const units = rules.flatMap((rule) =>
    rule.reloadOnDrain && rule.unit && holdsDrain(rule, status) ? [fullUnitName(rule.unit)] : [],
  );
  return [...new Set(units)];
}

/**
 * A client that its affinity keeps on the host can open new connections, so one reload is not enough. Whatever survives ten reloads
 * is probably a download or a WebSocket, which no reload closes.
 */
export function reloadPauseMs(reloads: number): number {
  return reloads < 10 ? 2_000 : 30_000;
}

/** A connection with nothing left to send or read, and the time since its last data. */
export interface IdleConnection extends Connection {
  idleMs: number;
}

export function limitsIdleTime(rules: readonly PortRule[], status: DrainStatus): boolean {
  return rules.some((rule) => rule.drainIdleS && holdsDrain(rule, status));
}

export function connectionsToClose(
  rules: readonly PortRule[],
  status: DrainStatus,
  idle: readonly IdleConnection[],
): IdleConnection[] {
  return idle.filter(({ vip, localPort, idleMs }) => {
    const rule = ruleFor(rules, { protocol: "tcp", vip, port: localPort })?.rule;
    return rule?.drainIdleS && idleMs >= 1000 * rule.drainIdleS && holdsDrain(rule, status);
  });
}
