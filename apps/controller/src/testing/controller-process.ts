/** Runs `bulkhead server` as a separate process, which a test can kill or freeze. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { readIfPresent } from "../base/secret-files.ts";
import type { Controller } from "../server/controller.ts";

/** The bundle starts several times faster, but only `npm test` makes sure that it is current. */
const main = join(
  import.meta.dirname,
  process.env["BULKHEAD_TEST_BUILT"] === "1" ? "../../../cli/dist/bulkhead.mjs" : "../../../cli/src/main.ts",
);

export interface ControllerProcess extends Controller {
  child: ChildProcess;
  /** Resolves with the exit code. */
  ended: Promise<number | null>;
  log(): string;
}

/** Rejects with the exit code and output if the process does not start. */
export async function startProcess(
  dataDir: string,
  databaseUrl: string,
  words: readonly string[] = [],
): Promise<ControllerProcess> {
  const file = join(dataDir, "controller.json");
  rmSync(file, { force: true });
  const own = ["--config", "/dev/null", "--data", dataDir, "--port", "0", "--lifeline"];
  const child = spawn(process.execPath, [main, "server", ...own, ...words], {
    env: { ...process.env, BULKHEAD_DATABASE_URL: databaseUrl },
    stdio: ["pipe", "ignore", "pipe"],
  });
  let log = "";
  child.stderr.on("data", (chunk) => (log += String(chunk)));
  const ended = once(child, "close").then(() => child.exitCode);
  for (; (await readIfPresent(file)) === null; await pause(50))
    if (child.exitCode !== null || child.signalCode !== null) throw new Error(`${await ended}: ${log}`);
  const { url, setupUrl = null } = JSON.parse(readFileSync(file, "utf8")) as {
    url: string;
    setupUrl?: string;
  };
  const stop = async () => {
    child.kill("SIGTERM");
    child.kill("SIGCONT");
    await ended;
  };
  return { url, setupUrl, child, ended, stop, log: () => log };
}
