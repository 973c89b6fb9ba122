/** Waits for a child process without losing the end of its output. */
import type { ChildProcess } from "node:child_process";

/**
 * Calls `listener` once a child has exited and its output has been read. `close` would also wait for the daemons that it left.
 * `exit` can come before the last output, which is then already in the pipe, so the event loop must poll once more.
 */
export function afterExit(
  child: ChildProcess,
  listener: (code: number | null, signal: NodeJS.Signals | null) => void,
): void {
  child.on("exit", (code, signal) => setImmediate(() => setImmediate(listener, code, signal)));
}
