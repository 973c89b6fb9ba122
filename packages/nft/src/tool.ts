/**
 * The only place in the project that spawns `nft`, `ip`, `bridge`, `tc`, `ss` and `conntrack`. Every call has a
 * timeout, after which the tool is killed.
 */

import { type ChildProcess, type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { fixedLanguage } from "@bulkhead/core/fleet";
import { type Execution, runProgram } from "@bulkhead/runtime/machine";

/** The tools must be found despite systemd's minimal PATH, print English messages, and write no history file. */
const environment = {
  PATH: "/usr/sbin:/usr/bin:/sbin:/bin",
  ...fixedLanguage,
  HOME: "/nonexistent",
};

/** A full install takes tens of milliseconds on an idle machine. */
const shortestLimitMs = 5_000;
let currentLimitMs = shortestLimitMs;

/** The timeout for one call in this thread. */
export const toolLimitMs = (): number => currentLimitMs;

/** Slow machines get slow heartbeat timers, and their tools need more time too. */
export function scaleToolLimit(leaseMs: number): void {
  currentLimitMs = Math.max(shortestLimitMs, 4 * leaseMs);
}

/** Rejects only if the tool cannot be started. Other failures give a nonzero exit code. */
export function runTool(
  command: "nft" | "ip" | "bridge" | "tc" | "ss" | "conntrack",
  args: readonly string[],
  { limitMs = currentLimitMs }: { limitMs?: number } = {},
): Promise<Execution> {
  const options = {
    env: environment,
    timeoutMs: limitMs,
    outputLimitBytes: Infinity,
    atLimit: "kill",
  } as const;
  return runProgram(command, args, options).catch((error: Error) => {
    throw new Error(`Cannot start ${command}: ${error.message}. Install it (package nftables or iproute2).`);
  });
}

/**
 * Starts `nft -i` with standard error redirected to standard output, so that responses stay in order. The large width
 * keeps readline from wrapping the input that it echoes.
 */
export function startInteractiveNft(): ChildProcessWithoutNullStreams {
  const env = { ...environment, TERM: "dumb", COLUMNS: "1000" };
  return spawn("sh", ["-c", "exec nft -i 2>&1"], { env, stdio: ["pipe", "pipe", "pipe"] });
}

/** Starts an `ip` that executes one line at a time and continues after errors. Its output is discarded. */
export function startBatch(): ChildProcess {
  return spawn("ip", ["-force", "-batch", "-"], { env: environment, stdio: ["pipe", "ignore", "ignore"] });
}

/** Starts `ip monitor`, which prints one line for each netlink event about a link or an address. */
export function startMonitor(): ChildProcess {
  const args = ["-oneline", "monitor", "link", "address"];
  return spawn("ip", args, { env: environment, stdio: ["ignore", "pipe", "ignore"] });
}

/** The first line of a tool's error output, for use in messages. */
export function firstErrorLine(result: Execution): string {
  const line = result.stderr.split("\n").find((text) => text.trim() !== "");
  return line?.trim() ?? (result.code === null ? "timed out" : `status ${result.code}`);
}
