/** Entry point of the planning thread: answers each task with its result. An exception stops the thread. */
import { parentPort } from "node:worker_threads";
import { type Tasks, tasks } from "./tasks.ts";

parentPort?.on("message", ({ name, args }: { name: keyof Tasks; args: unknown[] }) => {
  parentPort?.postMessage((tasks[name] as (...values: unknown[]) => unknown)(...args));
});
