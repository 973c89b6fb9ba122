/** Runs the watcher and the writers during a test of the pair, and collects their reports. */
import { spawn } from "node:child_process";
import { join } from "node:path";
import { data, inClient, inNode, outputOf, until } from "../system.ts";
import { addresses, type WatchReport } from "./watched-resources.ts";

/** The report that a writer prints on exit. */
export interface WriterReport {
  /** The time of each acknowledgment, in epoch ms. */
  acknowledgedAt: number[];
  /** The number of writes with an unknown outcome. */
  unknown: number;
  /** Writes that were acknowledged but lost; null = the server did not respond to the final read. */
  missing: { seq: number; at: number }[] | null;
}

export interface LedgerReport extends WriterReport {
  /** The times of the acknowledgments, and of a primary's answers while the writer was idle. */
  answeredAt: number[];
  /** The commits that one node acknowledged while the other was acknowledging commits too. */
  overlaps: number;
}

export interface Watcher {
  end(): Promise<WatchReport>;
}

/** Resolves once the watcher has started polling. */
export async function startWatcher(nodes: readonly [string, string]): Promise<Watcher> {
  const program = join(import.meta.dirname, "watch-program.ts");
  const argv = ["--disable-warning=ExperimentalWarning", program, data, nodes.join(",")];
  const child = spawn(process.execPath, argv, { stdio: ["pipe", "pipe", "inherit"] });
  let output = "";
  const begun = new Promise<void>((resolve) => {
    child.stdout.on("data", (chunk: Buffer) => {
      output += chunk.toString("utf8");
      if (output.includes("watching\n")) resolve();
    });
  });
  const ended = new Promise<void>((resolve) => child.on("close", () => resolve()));
  await Promise.race([begun, ended]);
  return {
    async end() {
      child.stdin.end();
      await ended;
      const last = output.trim().split("\n").at(-1) ?? "";
      return JSON.parse(last) as WatchReport;
    },
  };
}

export interface Writer<Report = WriterReport> {
  /** Resolves when the next write is acknowledged. Rejects after the timeout, by default a minute. */
  acknowledged(timeoutMs?: number): Promise<unknown>;
  /** Stops writing and reads back all acknowledged writes. */
  end(): Promise<Report>;
}

export interface PooledWriter extends Writer<LedgerReport> {
  /** An idle writer commits nothing, and `acknowledged` waits for an answer from a primary. */
  setIdle(isIdle: boolean): Promise<unknown>;
  /** Resolves once the primary has been searched for every acknowledged row. The report has the missing ones. */
  verify(timeoutMs: number): Promise<unknown>;
}

const writers = {
  sql: { program: "ledger-writer.mjs", host: addresses["address sql"], everyMs: 20 },
  queue: { program: "queue-writer.mjs", host: addresses["address queue"], everyMs: 20 },
} as const;

/** The name is unique because a writer from an interrupted run may still be running. */
const stopFileFor = (group: string): string => `/tmp/stop-writer-${group}-${Date.now()}`;

/** Resolves once the first write has been acknowledged. */
export const startWriter = (group: keyof typeof writers): Promise<Writer> =>
  launchWriter(group, stopFileFor(group));

/** A writer to PostgreSQL that also keeps one connection open, as an application's pool does, and one to each node. */
export async function startPooledWriter(): Promise<PooledWriter> {
  const stop = stopFileFor("sql");
  return {
    ...(await launchWriter<LedgerReport>("sql", stop, "pooled", "10.77.0.11", "10.77.0.12")),
    setIdle: (isIdle) => outputOf("client", [...(isIdle ? ["touch"] : ["rm", "-f"]), `${stop}.idle`]),
    async verify(timeoutMs) {
      await outputOf("client", ["touch", `${stop}.verify`]);
      return until(
        "the rows to be read",
        () => outputOf("client", ["test", "!", "-e", `${stop}.verify`]),
        timeoutMs,
      );
    },
  };
}

async function launchWriter<Report>(
  group: keyof typeof writers,
  stop: string,
  ...options: string[]
): Promise<Writer<Report>> {
  const { program, host, everyMs } = writers[group];
  const running = inClient<Report>(program, host, stop, String(everyMs), ...options);
  // `end` returns this promise. Until then, a failure must not crash this process.
  running.catch(() => undefined);
  const acknowledged = async (timeoutMs?: number) => {
    const since = Date.now();
    const last = async () => Number((await inNode("client", ["cat", `${stop}.running`])).stdout);
    await until(
      `a write to ${group} to be acknowledged`,
      async () => ((await last()) > since ? true : null),
      timeoutMs,
    );
  };
  await acknowledged();
  return {
    acknowledged,
    async end() {
      await inNode("client", ["touch", stop]);
      return running;
    },
  };
}

export interface Gap {
  /** The time of the last acknowledgment before the gap, in epoch ms. */
  from: number;
  ms: number;
}

/** The longest gap between acknowledgments that ends after `from`, or null if nothing was acknowledged after it. */
export function longestGap(acknowledgedAt: readonly number[], from: number): Gap | null {
  const silences = acknowledgedAt.flatMap((at, index) => {
    const before = acknowledgedAt[index - 1];
    return before !== undefined && at > from ? [{ from: before, ms: at - before }] : [];
  });
  return silences.reduce<Gap | null>(
    (longest, silence) => (longest !== null && longest.ms >= silence.ms ? longest : silence),
    null,
  );
}
