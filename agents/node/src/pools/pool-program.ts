/**
 * Runs one `PoolSession` in a unit of its own, so that its timer outlives the agent. If it fails or is killed, systemd starts it again,
 * and it undoes its changes. Usage: `pool-program SOCKET`.
 */

import { existsSync, renameSync, rmSync } from "node:fs";
import { errorText } from "@bulkhead/core/fleet";
import type { PoolRequest } from "@bulkhead/core/pools";
import type { CommandResult } from "@bulkhead/protocol";
import { startLocalServer } from "@bulkhead/runtime/local-socket";
import { createSerialQueue } from "@bulkhead/runtime/machine";
import { PoolSession } from "./pool-session.ts";
import { undo } from "./undo-record.ts";

const idleMs = 30_000;
const [path = ""] = process.argv.slice(2);
const recordFile = `${path}.undo`;

async function exitAfter(cleanup: Promise<void>): Promise<void> {
  await cleanup;
  rmSync(path, { force: true });
  process.exit();
}

if (existsSync(recordFile)) await exitAfter(undo(recordFile));
process.on("SIGTERM", () => void exitAfter(undo(recordFile)));

const session = new PoolSession(recordFile);
const end = (): void => void exitAfter(session.end());
let timer = setTimeout(end, idleMs);
const requests = createSerialQueue();

async function answer(request: PoolRequest): Promise<CommandResult> {
  clearTimeout(timer);
  try {
    const data = await session.run(request);
    timer = setTimeout(end, request.step === "close" ? 0 : request.maxPauseMs + idleMs);
    return { code: "ok", message: "", data };
  } catch (error) {
    setImmediate(() => void exitAfter(undo(recordFile)));
    return { code: "failed", message: errorText(error).slice(0, 200) };
  }
}

// The agent has validated each request. One that was delayed must not overtake the one before.
await startLocalServer({
  path: `${path}.new`,
  log: console,
  answer: (request) => requests.run(() => answer(request as PoolRequest)),
});
// The agent connects as soon as the file exists.
renameSync(`${path}.new`, path);
