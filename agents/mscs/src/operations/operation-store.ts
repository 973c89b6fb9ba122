/** Stores this node's running and recent operations on disk, so that they survive an agent restart. */
import { join } from "node:path";
import type { PairOperation } from "@bulkhead/core/mscs";
import { createSerialQueue, readOrNull, replaceFile } from "@bulkhead/runtime";

/** Limits imposed by the status report. */
const maxOperations = 16;
const maxSteps = 32;

export type OperationStore = ReturnType<typeof createOperationStore>;

export function createOperationStore(options: { stateDir: string; onChange(): void }) {
  const file = join(options.stateDir, "acts.json");
  const queue = createSerialQueue();
  let list: PairOperation[] = [];

  /**
   * Writes are serialized because two operations can run at once. Only a result waits for the disk, because a drill resets the node
   * right after its drain.
   */
  async function save({ isDurable = false } = {}): Promise<void> {
    options.onChange();
    await queue.run(() => replaceFile(file, JSON.stringify(list), { mode: 0o600, isDurable }));
  }

  function change(id: string, changes: (operation: PairOperation) => Partial<PairOperation>): void {
    list = list.map((operation) =>
      operation.id === id ? { ...operation, ...changes(operation) } : operation,
    );
  }

  return {
    /** Newest first. */
    acts: () => list,
    find: (id: string) => list.find((operation) => operation.id === id),
    /** Adds an operation, or replaces the one with the same ID. */
    put(operation: PairOperation) {
      list = [operation, ...list.filter((other) => other.id !== operation.id)];
      // Running operations are always kept, no matter how many newer ones there are.
      const running = list.filter(({ state }) => state === "running");
      const ended = list.filter(({ state }) => state !== "running");
      const kept = new Set([...running, ...ended.slice(0, Math.max(0, maxOperations - running.length))]);
      list = list.filter((other) => kept.has(other));
      return save({ isDurable: operation.state !== "running" });
    },
    /** Appends a step and makes it the current message. */
    addStep(id: string, step: { at: number; text: string }) {
      change(id, (operation) => ({ message: step.text, steps: [...operation.steps, step].slice(-maxSteps) }));
      return save();
    },
    /** Updates the current message without writing to disk. */
    setMessage(id: string, message: string) {
      if (list.find((operation) => operation.id === id)?.message === message) return;
      change(id, () => ({ message }));
      options.onChange();
    },
    /** Loads the operations from before the agent restarted. Call it once, before the first operation. */
    async load() {
      const text = (await readOrNull(file))?.toString("utf8");
      list = text === undefined ? [] : parseOperations(text);
      return list;
    },
  };
}

/** Ignores a file that was truncated by a full disk. */
function parseOperations(text: string): PairOperation[] {
  try {
    return JSON.parse(text) as PairOperation[];
  } catch {
    return [];
  }
}
