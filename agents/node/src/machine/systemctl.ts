/** Runs `systemctl` for the agent's own units. */

import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { programEnvironment } from "@bulkhead/runtime";

/** Resolves with the output, and rejects if the command fails. */
export type Systemctl = (...args: string[]) => Promise<string>;

/** Handing over a host's clients, or stopping a database through Pacemaker, can take a long time. */
const limitMs = 120_000;

export const runSystemctl: Systemctl = async (...args) =>
  (await promisify(execFile)("systemctl", args, { timeout: limitMs, env: programEnvironment() })).stdout;
