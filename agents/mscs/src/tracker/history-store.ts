/** Persists the failover history across restarts of the agent and the node. */
import { join } from "node:path";
import { errorText, mapValues } from "@bulkhead/core/fleet";
import { emptyHistory, type FailoverHistory, stepHistory } from "@bulkhead/core/mscs";
import { withStepEvents } from "@bulkhead/core/stored";
import { type Parsed, parsed, unreadable } from "@bulkhead/protocol";
import { createStateFile, type ModuleContext, thisBoot } from "@bulkhead/runtime";

/** Alerts and the last view are transient, so they are not persisted. */
type StoredHistory = Pick<FailoverHistory, "records" | "open" | "groups" | "resets" | "boot"> & {
  /**
   * The boot during which it was written, and whether the agent then shut down cleanly. Absent if an older
   * version wrote it.
   */
  life?: { bootId: string; isStopped: boolean };
};

export function createHistoryStore({
  node,
  stateDir,
  clock,
  log,
}: Pick<ModuleContext, "node" | "stateDir" | "clock" | "log">) {
  const ledger = createStateFile(join(stateDir, "failovers.json"), parseStoredHistory);
  const { bootId, ageMs } = thisBoot();
  let written = "";
  let problem: string | null = null;
  let isStopped = false;
  return {
    /** Returns the stored history, or an empty one if it is missing or unreadable. */
    load(): FailoverHistory {
      const entry = ledger.read();
      if (entry.kind === "torn") log.warn({ problem: entry.problem }, "the failover history is corrupt");
      const kept = entry.kind === "good" ? entry.value : entry.kind === "torn" ? entry.lastGood : null;
      const { life, ...history } = { ...emptyHistory, ...kept };
      if (life === undefined || life.bootId === bootId) return history;
      const boot = { node, at: clock.nowMs() - ageMs, wasClean: life.isStopped };
      return stepHistory(history, { kind: "boot", boot });
    },
    /** Records a clean shutdown, so that the next boot does not assume a power loss. */
    close(history: FailoverHistory) {
      isStopped = true;
      this.keep(history);
    },
    /**
     * Writes the history if it has changed. Never throws; on a full disk, the history is kept in memory only.
     */
    keep({ records, open, groups, resets, boot }: FailoverHistory) {
      const kept: StoredHistory = {
        records,
        open,
        groups,
        resets,
        ...(boot && { boot }),
        life: { bootId, isStopped },
      };
      const text = JSON.stringify({ ...kept, groups: withoutPollTimes(groups) });
      if (text === written) return;
      try {
        ledger.write(kept);
        written = text;
        problem = null;
      } catch (error) {
        problem = `Cannot save the failover history, so it will be lost on restart: ${errorText(error)}. Make ${ledger.path} writable again`;
      }
    },
    /** Why the history cannot be saved, or null if it can. */
    problem: (): string | null => problem,
  };
}

/** Omits the time of the last poll, which changes constantly and should not trigger a write. */
function withoutPollTimes(groups: FailoverHistory["groups"]): unknown {
  return Object.entries(groups).map(([name, settled]) => [name, { ...settled, at: 0, readAt: 0 }]);
}

function parseStoredHistory(plain: unknown): Parsed<StoredHistory> {
  if (typeof plain !== "object" || plain === null) return unreadable("not an object");
  const { records, open, groups, resets } = plain as Partial<StoredHistory>;
  const isValid =
    Array.isArray(records) &&
    [open, groups, resets].every((part) => typeof part === "object" && part !== null);
  if (!isValid) return unreadable("missing or invalid fields");
  const stored = plain as StoredHistory;
  if (![...stored.records, ...Object.values(stored.open)].every(hasSteps))
    return unreadable("a failover has no steps");
  return parsed({
    ...stored,
    records: stored.records.map(withStepEvents),
    open: mapValues(stored.open, withStepEvents),
  });
}

function hasSteps(failover: { steps?: unknown[] } | null): boolean {
  return Array.isArray(failover?.steps) && !failover.steps.includes(null);
}
