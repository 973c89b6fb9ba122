/** The history of failovers, kept over restarts of the agent and of the node. */
import { readFileSync } from "node:fs";
import { uptime } from "node:os";
import { join } from "node:path";
import { errorText } from "@bulkhead/core/fleet";
import { emptyHistory, type FailoverHistory, stepHistory } from "@bulkhead/core/mscs";
import { type Parsed, parsed, unreadable } from "@bulkhead/protocol";
import { createLedger, type HalfContext } from "@bulkhead/runtime";

/** Alerts and the last view are of the moment: they are not kept. */
type Kept = Pick<FailoverHistory, "records" | "open" | "groups" | "resets" | "boot"> & {
  /** The boot in which it was written, and whether the agent was then stopped in an orderly way. Absent = by an earlier version. */
  life?: { bootId: string; isStopped: boolean };
};

export function createTrackerMemory({
  node,
  stateDir,
  clock,
  log,
}: Pick<HalfContext, "node" | "stateDir" | "clock" | "log">) {
  const ledger = createLedger(join(stateDir, "failovers.json"), parseKept);
  const { bootId, ageMs } = thisBoot();
  let written = "";
  let problem: string | null = null;
  let isStopped = false;
  return {
    /** What was kept; an empty history when there is none, or it cannot be read. */
    load(): FailoverHistory {
      const entry = ledger.read();
      if (entry.kind === "torn") log.warn({ problem: entry.problem }, "the history of failovers is damaged");
      const kept = entry.kind === "good" ? entry.value : entry.kind === "torn" ? entry.lastGood : null;
      const { life, ...history } = { ...emptyHistory, ...kept };
      if (life === undefined || life.bootId === bootId) return history;
      const boot = { node, at: clock.nowMs() - ageMs, wasClean: life.isStopped };
      return stepHistory(history, { kind: "boot", boot });
    },
    /** Tells the next boot that this one did not end in a power loss. */
    close(history: FailoverHistory) {
      isStopped = true;
      this.keep(history);
    },
    /** Writes what has to outlive this process, if that has changed. Never throws: on a full disk it holds in this life. */
    keep({ records, open, groups, resets, boot }: FailoverHistory) {
      const kept: Kept = {
        records,
        open,
        groups,
        resets,
        ...(boot && { boot }),
        life: { bootId, isStopped },
      };
      const text = JSON.stringify({ ...kept, groups: lasting(groups) });
      if (text === written) return;
      try {
        ledger.write(kept);
        written = text;
        problem = null;
      } catch (error) {
        problem = `The history of failovers cannot be kept over a restart: ${errorText(error)}. Make ${ledger.path} writable again`;
      }
    },
    /** Why the history cannot be kept at present; null = it is. */
    problem: (): string | null => problem,
  };
}

/** With the start time of PID 1, because a container shares the kernel's boot ID. */
function thisBoot(): { bootId: string; ageMs: number } {
  const kernel = readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim();
  const ticks = Number(readFileSync("/proc/1/stat", "utf8").split(") ").at(-1)?.split(" ")[19]);
  return { bootId: `${kernel} ${ticks}`, ageMs: Math.round(uptime() * 1000 - ticks * 10) };
}

/** Without the time of the last look, which changes all the time and alone is not worth a write. */
function lasting(groups: FailoverHistory["groups"]): unknown {
  return Object.entries(groups).map(([name, settled]) => [name, { ...settled, at: 0 }]);
}

function parseKept(plain: unknown): Parsed<Kept> {
  if (typeof plain !== "object" || plain === null) return unreadable("no object");
  const { records, open, groups, resets } = plain as Partial<Kept>;
  const isWhole =
    Array.isArray(records) &&
    [open, groups, resets].every((part) => typeof part === "object" && part !== null);
  return isWhole ? parsed(plain as Kept) : unreadable("unknown fields");
}
