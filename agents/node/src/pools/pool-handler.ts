/** Handles `node.pools`: starts the program of a session, and passes the requests on. It keeps no state, so it can restart meanwhile. */
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type CommandResult, parsePoolRequest } from "@bulkhead/protocol";
import { requestLocalServer, runCommand, serviceDirectory, startUnit } from "@bulkhead/runtime";

/** The agent's own directory is removed when it stops. */
const directory = "/run/bulkhead-pools";
const startMs = 5_000;
const properties = [
  "Restart=on-failure",
  "StartLimitIntervalSec=20",
  "StartLimitBurst=10",
  "CPUWeight=1000",
  "OOMScoreAdjust=-800",
  "LogLevelMax=notice",
];

export async function handlePools(text: string): Promise<CommandResult> {
  const request = parsePoolRequest(text);
  if (!request.ok) return { code: "bad-params", message: request.problem };
  if (serviceDirectory() === null)
    return { code: "refused", message: "its agent does not run under systemd" };
  const { id, step, finishMs } = request.value;
  const path = join(directory, id);
  if (step === "open") await start(id, path);
  if (!existsSync(path)) return { code: "failed", message: `the unit bulkhead-pools-${id} is not running` };
  return (await requestLocalServer(path, request.value, { timeoutMs: finishMs + 15_000 })) as CommandResult;
}

async function start(id: string, path: string): Promise<void> {
  const { code, stderr } = await startUnit(runCommand, {
    name: `bulkhead-pools-${id}`,
    description: "Bulkhead's session with PgBouncer",
    properties,
    command: ["/usr/bin/env", process.execPath, join(dirname(process.argv[1] ?? ""), "pools.mjs"), path],
  });
  if (code !== 0) throw new Error(`systemd-run failed: ${stderr.trim()}`);
  for (const endsAt = performance.now() + startMs; !existsSync(path) && performance.now() < endsAt;)
    await sleep(20);
}
