/** Warns while the firewall of this machine closes ports that its service needs. */
import { closedWarning, type Tier } from "@bulkhead/core/firewall";
import {
  type Clock,
  type Health,
  type Logger,
  type RunCommand,
  startTaskLoop,
  type TaskLoop,
} from "@bulkhead/runtime";
import { patiently, readFirewall } from "./read-firewall.ts";

/** A new service, and the end of what was warned of, are seen within this. */
const periodMs = 30_000;

/** Where all was well: a look takes a second of a processor on a machine with firewalld. */
const calmMs = 10 * 60_000;

const warningName = "firewall";

export interface FirewallWatchOptions {
  clock: Clock;
  log: Logger;
  health: Health;
  service(): "none" | Tier;
  /** For tests; else the firewall of this machine. */
  read?: typeof readFirewall;
}

export function watchFirewall(options: FirewallWatchOptions): TaskLoop {
  const { clock, log, health, service, read = readFirewall } = options;
  let seen: { tier: "none" | Tier; isClosed: boolean; atMs: number } | null = null;
  const run = async (): Promise<void> => {
    const tier = service();
    const atMs = clock.monotonicMs();
    if (seen?.tier === tier && !seen.isClosed && atMs - seen.atMs < calmMs) return;
    const firewall = tier === "none" ? null : await read(patiently, runOutside);
    const text = firewall && tier !== "none" ? closedWarning(firewall, tier) : null;
    if (text === null) health.clear(warningName);
    else health.raise(warningName, text);
    seen = { tier, isClosed: text !== null, atMs };
  };
  return startTaskLoop({ name: "firewall", clock, log, periodMs, run });
}

/** Beside the agent's own unit, where /run may be written. */
const runOutside: RunCommand = async (file, args) => {
  // Not for a program that is not there: each passing unit leaves two lines in the journal.
  const isThere = await patiently(file, ["--version"]);
  if (isThere.exitCode === null) return isThere;
  return patiently("systemd-run", ["--wait", "--pipe", "--collect", "--quiet", "--", file, ...args]);
};
