/**
 * Inspects an unmanaged Pacemaker cluster from a worker thread. Only that thread loads the MSCS code, so after it
 * terminates the process is still free to become a WLBS host.
 */
import { Worker } from "node:worker_threads";
import { errorText } from "@bulkhead/core/fleet";
import type { CommandResult, CommandVerb, InventoryReport } from "@bulkhead/protocol";
import type { InspectionRequest, InspectionResponse } from "@bulkhead/runtime";

/** Queries about an unmanaged cluster, for a node without a policy. They reject if the thread fails. */
export interface ClusterInspector {
  readForeignPair(): Promise<InventoryReport["foreignPair"]>;
  answerQuery(verb: CommandVerb, args: Record<string, string>): Promise<CommandResult>;
  /** Terminates the thread, if any. The next query starts a new one. Never rejects. */
  end(): Promise<void>;
}

interface Pending {
  resolve(result: unknown): void;
  reject(error: Error): void;
}

/** `program` is the thread's entry point. The first query starts the thread. */
export function createClusterInspector(program: URL): ClusterInspector {
  let thread: { worker: Worker; ask(question: InspectionRequest["command"]): Promise<unknown> } | null = null;

  function ask(command: InspectionRequest["command"]): Promise<unknown> {
    thread ??= startThread(program, () => {
      thread = null;
    });
    return thread.ask(command);
  }

  return {
    readForeignPair: () => ask(null) as ReturnType<ClusterInspector["readForeignPair"]>,
    answerQuery: (verb, args) => ask({ verb, args }) as ReturnType<ClusterInspector["answerQuery"]>,
    async end() {
      await thread?.worker.terminate();
    },
  };
}

function startThread(program: URL, onEnd: () => void) {
  const pending = new Map<number, Pending>();
  const worker = new Worker(program);
  let asked = 0;
  let why = "it was terminated";
  worker.on("message", (message: InspectionResponse) => {
    const question = pending.get(message.id);
    pending.delete(message.id);
    if ("problem" in message) question?.reject(new Error(message.problem));
    else question?.resolve(message.result);
  });
  worker.on("error", (error) => {
    why = errorText(error);
  });
  worker.on("exit", () => {
    onEnd();
    for (const { reject } of pending.values())
      reject(new Error(`The cluster inspection thread exited: ${why}`));
  });
  // An inspection in progress must not keep the agent alive.
  worker.unref();
  return {
    worker,
    ask(command: InspectionRequest["command"]): Promise<unknown> {
      asked += 1;
      const id = asked;
      return new Promise((resolve, reject) => {
        pending.set(id, { resolve, reject });
        worker.postMessage({ id, command } satisfies InspectionRequest);
      });
    },
  };
}
