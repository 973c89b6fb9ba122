/** Raises a warning while the local firewall blocks ports that the node's service needs. */
import { blockedPortsWarning, type Tier, withoutIgmp } from "@bulkhead/core/firewall";
import {
  type Clock,
  type Health,
  type Logger,
  runOutsideSandbox,
  runWithLongTimeout,
  startTaskLoop,
  type TaskLoop,
} from "@bulkhead/runtime";
import { readFirewall } from "../machine/read-firewall.ts";

/** A service change or a fixed firewall is noticed within this interval. */
const periodMs = 30_000;

/** Interval after a clean check. With firewalld, each check costs a second of CPU time. */
const cleanIntervalMs = 10 * 60_000;

const warningName = "firewall";

export interface FirewallWatchOptions {
  clock: Clock;
  log: Logger;
  health: Health;
  service(): "none" | Tier;
  needsIgmp?(): boolean;
  replicationPorts?(): number[];
  /** Test override for reading the local firewall. */
  read?: typeof readFirewall;
}

export function watchFirewall(options: FirewallWatchOptions): TaskLoop {
  const { clock, log, health, service, needsIgmp = () => true, read = readFirewall } = options;
  let seen: { role: string; isClosed: boolean; atMs: number } | null = null;
  const run = async (): Promise<void> => {
    const tier = service();
    const atMs = clock.monotonicMs();
    const ports = options.replicationPorts?.() ?? [];
    const role = `${tier} ${needsIgmp()} ${ports.join()}`;
    if (seen?.role === role && !seen.isClosed && atMs - seen.atMs < cleanIntervalMs) return;
    const firewall =
      tier === "none" && ports.length === 0 ? null : await read(runWithLongTimeout, runOutsideSandbox);
    const text = firewall
      ? blockedPortsWarning(needsIgmp() ? firewall : withoutIgmp(firewall), tier, ports)
      : null;
    if (text === null) health.clear(warningName);
    else health.raise(warningName, text);
    seen = { role, isClosed: text !== null, atMs };
  };
  return startTaskLoop({ name: "firewall", clock, log, periodMs, run });
}
