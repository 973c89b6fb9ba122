/** Runs `systemctl` for the agent's own units. */

import { shellLine } from "@bulkhead/core/fleet";
import { programEnvironment, runProgram } from "@bulkhead/runtime";

/** Resolves with the output, and rejects if the command fails. */
export type Systemctl = (...args: string[]) => Promise<string>;

/** Handing over a host's clients, or stopping a database through Pacemaker, can take a long time. */
const limits = { timeoutMs: 120_000, outputLimitBytes: 1024 * 1024, atLimit: "abandon" } as const;

export const runSystemctl: Systemctl = async (...args) => {
  const { code, stdout, stderr } = await runProgram("systemctl", args, {
    ...limits,
    env: programEnvironment(),
  });
  if (code === 0) return stdout;
  throw Object.assign(new Error(`Command failed: systemctl ${shellLine(args)}\n${stderr}`), { stderr });
};
