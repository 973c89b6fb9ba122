/** Finds out which server a process belongs to. `run` must leave the agent's sandbox, which hides other users' processes. */
import { readdirSync, readFileSync } from "node:fs";
import type { ServerProcess } from "@bulkhead/core/probes";

type Run = (program: string, args: string[]) => Promise<{ stdout: string }>;

const pidFiles = "/run/resource-agents";

/** Empty if the process has exited. */
function textOf(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
}

/** The outermost unit, because anything below it is delegated. */
export function unitOfProcess(pid: string | undefined): string | null {
  return (
    /^\d+:(?:name=systemd)?:.*?\/([^/\n]+\.(?:service|scope))(?:\/|$)/m.exec(
      textOf(`/proc/${pid}/cgroup`),
    )?.[1] ?? null
  );
}

/** The ports on which each process listens, by its ID. systemd only holds a port for another process. */
export async function listeningPorts(run: Run): Promise<Map<string, number[]>> {
  const ports = new Map<string, number[]>();
  for (const line of (await run("ss", ["-Hlntup"])).stdout.split("\n")) {
    const port = Number(line.split(/\s+/)[4]?.split(":").at(-1));
    for (const [, pid = ""] of line.matchAll(/",pid=(\d+),/g))
      if (pid !== "1" && port > 0) ports.set(pid, [...new Set(ports.get(pid)).add(port)]);
  }
  return ports;
}

export async function describeProcesses(
  run: Run,
  pids: readonly string[],
  ports: ReadonlyMap<string, number[]>,
): Promise<Map<string, ServerProcess>> {
  const files = pids.map((pid) => `/proc/${pid}/environ`);
  const { stdout } = await run("grep", ["-saHz", "^OCF_RESOURCE_INSTANCE=", "/dev/null", ...files]);
  const inherited = [...stdout.matchAll(/(\d+)\/environ:\w+=([\w.-]{1,128})/g)].map(
    ([, pid, id]) => [pid, id] as const,
  );
  const resources = new Map([...inherited, ...startedPrograms()]);
  return new Map(
    pids.map((pid) => [
      pid,
      {
        program: textOf(`/proc/${pid}/comm`).trim(),
        unit: unitOfProcess(pid),
        resource: resources.get(pid) ?? null,
        ports: ports.get(pid)?.slice(0, 64) ?? [],
      },
    ]),
  );
}

/** A server that sets its title overwrites its environment, but its resource agent has recorded its ID. */
function startedPrograms(): [pid: string | undefined, resource: string][] {
  try {
    return readdirSync(pidFiles).flatMap((file) => {
      const id = /^bulkhead-([\w.-]+)(?::\d+)?\.pid$/.exec(file)?.[1];
      return id === undefined ? [] : [[textOf(`${pidFiles}/${file}`).split(" ")[0], id]];
    });
  } catch {
    return [];
  }
}
