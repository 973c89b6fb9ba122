/** Watches for servers whose program or libraries have been replaced, however that happened. */
import { groupBy } from "@bulkhead/core/fleet";
import type { OutdatedServer } from "@bulkhead/core/probes";
import { type Clock, describeProcesses, listeningPorts, type RunCommand } from "@bulkhead/runtime";
import { replacedFile, startTimeOf } from "./outdated-processes.ts";

const scanEveryMs = 15_000;
const serversMax = 64;
/** systemd logs every unit that fails. */
const scan = "grep -sHE '^[^ ]+ ..x. .* \\(deleted\\)$' /proc/[0-9]*/maps || true";

const identityOf = (pid: string): string => `${pid} ${startTimeOf(`/proc/${pid}`)}`;

/** `run` must leave the sandbox. The result is that of the last scan, without the processes that have exited since. */
export function outdatedServerReader(
  clock: Pick<Clock, "monotonicMs">,
  run: RunCommand,
): () => OutdatedServer[] {
  let known = new Map<string, { pid: string; server: OutdatedServer }>();
  let dueAt = 0;

  async function refresh(): Promise<void> {
    const lines = groupBy(
      (await run("sh", ["-c", scan])).stdout.split("\n"),
      (line) => line.split("/")[2] ?? "",
    );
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
  }

  return () => {
    if (clock.monotonicMs() >= dueAt) {
      const next = clock.monotonicMs() + scanEveryMs;
      dueAt = Number.POSITIVE_INFINITY;
      // If systemd starts no unit now, the next scan makes up for it.
      void refresh()
        .catch(() => undefined)
        .finally(() => (dueAt = next));
    }
    const running = [...known].flatMap(([identity, { pid, server }]) =>
      identityOf(pid) === identity ? server : [],
    );
    const distinct = new Map(running.map((server) => [JSON.stringify({ ...server, file: "" }), server]));
    return [...distinct.values()].sort((a, b) => b.ports.length - a.ports.length).slice(0, serversMax);
  };
}
