/** Watches for servers whose program or libraries have been replaced, however that happened. */
import { errorText } from "@bulkhead/core/fleet";
import type { OutdatedServer } from "@bulkhead/core/probes";
import { type InventoryReport } from "@bulkhead/protocol";
import {
  type Clock,
  describeProcesses,
  listeningPorts,
  processStat,
  type RunCommand,
} from "@bulkhead/runtime";
import { MappedCode } from "./mapped-code.ts";
import { replacedFile } from "./outdated-processes.ts";

export type OutdatedServers = Pick<InventoryReport, "outdatedServers" | "outdatedScanError">;

/** Systemd starts no unit while it is updated, so a single failure is normal. */
const failedScansMax = 4;
const checkEveryMs = 15_000;
/** A running process can load another library. */
const scanEveryMs = 300_000;
const serversMax = 64;
/** Prints every mapping of deleted code, and one of each other file. */
const scan = "grep -sHE '^[^ ]+ ..x. .* /' /proc/[0-9]*/maps | awk '/ \\(deleted\\)$/ || !seen[$5 $6]++'";

const identityOf = (pid: string): string => `${pid} ${processStat(pid)?.startTicks}`;

/** `run` must leave the sandbox. The result is that of the last scan, without the processes that have exited since. */
export function outdatedServerReader(
  clock: Pick<Clock, "nowMs" | "monotonicMs">,
  run: RunCommand,
  procPath = "/proc",
): () => OutdatedServers {
  let known = new Map<string, { pid: string; server: OutdatedServer }>();
  const code = new MappedCode(procPath);
  let dueAt = 0;
  let scanDueAt = 0;
  let errors: string[] = [];

  async function refresh(): Promise<void> {
    if (clock.monotonicMs() < scanDueAt && !code.mayHaveChanged()) return;
    scanDueAt = clock.monotonicMs() + scanEveryMs;
    const onScanned = code.beginScan(clock.nowMs());
    const { code: exitCode, stdout, stderr } = await run("sh", ["-c", scan]);
    if (exitCode !== 0) throw new Error(stderr.trim().slice(0, 200) || "it did not finish");
    const lines = Map.groupBy(stdout.split("\n"), (line) => line.split("/")[2] ?? "");
    const files = [...lines].flatMap(([pid, own]) => {
      const file = replacedFile("/", own.join("\n"));
      return file === undefined ? [] : [{ pid, file, identity: identityOf(pid) }];
    });
    const added = files.filter(({ identity }) => !known.has(identity)).map(({ pid }) => pid);
    const described =
      added.length === 0 ? null : await describeProcesses(run, added, await listeningPorts(run));
    known = new Map(
      files.flatMap(({ pid, file, identity }) => {
        const process = described?.get(pid) ?? known.get(identity)?.server;
        return process ? [[identity, { pid, server: { ...process, file } }]] : [];
      }),
    );
    onScanned(stdout);
  }

  return () => {
    code.listProcesses();
    if (clock.monotonicMs() >= dueAt) {
      const next = clock.monotonicMs() + checkEveryMs;
      dueAt = Number.POSITIVE_INFINITY;
      void refresh()
        .then(
          () => (errors = []),
          (error: unknown) => (errors = [errorText(error), ...errors].slice(0, failedScansMax)),
        )
        .finally(() => (dueAt = next));
    }
    const running = [...known].flatMap(([identity, { pid, server }]) =>
      identityOf(pid) === identity ? server : [],
    );
    const distinct = new Map(running.map((server) => [JSON.stringify({ ...server, file: "" }), server]));
    const outdatedServers = [...distinct.values()]
      .sort((a, b) => b.ports.length - a.ports.length)
      .slice(0, serversMax);
    const outdatedScanError = errors[failedScansMax - 1];
    return {
      ...(outdatedServers.length > 0 && { outdatedServers }),
      ...(outdatedScanError && { outdatedScanError }),
    };
  };
}
