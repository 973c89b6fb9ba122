/** Starts `network-program.ts` in its own namespaces. */
import { spawn, spawnSync } from "node:child_process";
import { join } from "node:path";
import { connectJsonLines } from "../json-lines.ts";
import type { Observation, Request } from "./types.ts";

export interface Network {
  ask(request: Request): Promise<Observation>;
  /** The output of its programs. */
  log: string[];
}

export const isInstalled = (program: string): boolean =>
  spawnSync("sh", ["-c", `command -v ${program}`]).status === 0;

const program = [process.execPath, join(import.meta.dirname, "network-program.ts")];

/** @param signal kills all its processes */
export function startNetwork(signal: AbortSignal): Promise<Network> {
  const unshare = ["unshare", "-mnpf", "--mount-proc", "--kill-child", "setsid"];
  const child = spawn("setpriv", ["--pdeathsig", "KILL", ...unshare, ...program], {
    signal,
    killSignal: "SIGKILL",
    env: { ...process.env, WLBS_PROOF_LOG: "1" },
  });
  const log: string[] = [];
  child.stderr.on("data", (text) => log.push(String(text)));
  return new Promise((resolve, reject) => {
    child
      .on("error", reject)
      .on("close", () => reject(new Error(`The network did not start:\n${log.join("")}`)));
    const ask = connectJsonLines(child, ({ event, line }) => {
      if (event === "ready") resolve({ ask: ask as unknown as Network["ask"], log });
      else log.push(`${String(line)}\n`);
    });
  });
}
