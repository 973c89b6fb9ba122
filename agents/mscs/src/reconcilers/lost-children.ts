/**
 * Makes Pacemaker's daemons collect the programs whose exit they have missed. Before 2.1.8, a daemon discards SIGCHLD while it waits
 * for an agent's metadata. A fence device's check then never ends, not even at its timeout. The device cannot fence, and its next stop
 * fails, which gets a healthy node fenced.
 */
import { readFileSync } from "node:fs";
import { errorText } from "@bulkhead/core/fleet";
import { type DaemonState, runningDaemons } from "@bulkhead/pacemaker";
import { type Clock, type Logger, processStat } from "@bulkhead/runtime";

const affected = ["pacemaker-fenced", "pacemaker-controld"];
const periodMs = 5_000;

interface Options {
  clock: Pick<Clock, "monotonicMs">;
  log: Logger;
}

/** Call the returned function on every view. It never rejects. */
export function createLostChildCheck(
  { clock, log }: Options,
  find: typeof runningDaemons = runningDaemons,
): (daemons: readonly DaemonState[]) => Promise<void> {
  let checkAt = Number.NEGATIVE_INFINITY;
  let hasWarned = false;
  const exited = new Map<string, string[]>();

  async function check(names: readonly string[]): Promise<void> {
    for (const { name, pid } of await find(names)) {
      if (pid === null) continue;
      const zombies = childrenOf(pid).filter((child) => processStat(child)?.state === "Z");
      // Every child is a zombie for a moment.
      const isLost = zombies.some((child) => exited.get(name)?.includes(child));
      exited.set(name, zombies);
      if (!isLost) continue;
      log.warn({ daemon: name }, "a Pacemaker daemon has missed the exit of a program; signaling it again");
      process.kill(pid, "SIGCHLD");
    }
  }

  return async (daemons) => {
    if (clock.monotonicMs() < checkAt) return;
    checkAt = clock.monotonicMs() + periodMs;
    const running = affected.filter((name) => daemons.some((each) => each.name === name && each.running));
    await check(running).catch((error: unknown) => {
      // A kernel without CONFIG_PROC_CHILDREN fails every check.
      if (!hasWarned)
        log.warn(
          { error: errorText(error) },
          "cannot check whether Pacemaker has missed the exit of a program",
        );
      hasWarned = true;
    });
  };
}

function childrenOf(pid: number): string[] {
  return readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").split(" ").filter(Boolean);
}
