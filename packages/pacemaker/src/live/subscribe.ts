/**
 * Runs a long-lived Pacemaker tool that prints on every change, and uses its output only as a change signal.
 * The tool is restarted if it exits. Until then, the listener has to poll.
 */

import { spawn } from "node:child_process";
import { fixedLanguage } from "@bulkhead/core/fleet";
import { searchPath } from "@bulkhead/runtime/machine";

/** Delay before restarting the tool, which exits while Pacemaker is down or starting. */
const restartDelayMs = 2_000;

export interface Subscription {
  /** False after the tool has exited, until it is restarted. */
  isAlive(): boolean;
  stop(): void;
}

export interface SubscribeOptions {
  command: readonly [string, ...string[]];
  /** Called for every chunk of output, including the first. */
  onChange: () => void;
  /** Runs `wake` after `delayMs`, and returns a function that cancels it. */
  after(delayMs: number, wake: () => void): () => void;
}

/**
 * Reports every CIB change, from either node, within 60 ms. In a burst, only the first change is reported
 * immediately and the rest take up to 2 s, so keep polling for a while. Uses 13 MB, and no CPU time while
 * idle.
 */
export const cibChanges: readonly [string, ...string[]] = [
  "crm_mon",
  "--output-as=text",
  "--interval=1s",
  "--inactive",
  "--include=none,nodes,resources,failures,fencing",
];

/**
 * `stdbuf` disables the tool's block buffering. `setpriv` kills the tool when this process dies, because some
 * tools (such as corosync-cmapctl) spin at 100% CPU once their stdin is closed.
 */
export function subscribe({ command, onChange, after }: SubscribeOptions): Subscription {
  let isStopped = false;
  let end = () => {};
  let isAlive = false;

  function begin(): void {
    if (isStopped) return;
    const child = spawn("setpriv", ["--pdeathsig", "KILL", "stdbuf", "-oL", ...command], {
      env: { PATH: searchPath.join(":"), ...fixedLanguage },
      stdio: ["pipe", "pipe", "ignore"],
    });
    let hasEnded = false;
    const ended = () => {
      if (hasEnded) return;
      hasEnded = true;
      isAlive = false;
      const cancel = after(restartDelayMs, begin);
      end = cancel;
    };
    isAlive = true;
    end = () => child.kill("SIGKILL");
    child.on("error", ended);
    child.on("close", ended);
    child.stdin.on("error", () => {});
    child.stdout.on("data", onChange);
  }

  begin();
  return {
    isAlive: () => isAlive,
    stop() {
      isStopped = true;
      end();
    },
  };
}
