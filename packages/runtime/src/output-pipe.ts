/**
 * A named pipe that a program in another unit opens for its output. systemd cannot pass it one: `systemd-run --pipe` needs D-Bus, which
 * may be gone at shutdown, and SELinux keeps systemd from connecting to a service's socket.
 */
import { randomUUID } from "node:crypto";
import { chmodSync, chownSync, closeSync, constants, mkdirSync, openSync, rmSync } from "node:fs";
import { Socket } from "node:net";
import type { Account } from "./accounts.ts";
import { runCommand } from "./run-program.ts";

export interface OutputPipe {
  path: string;
  /** Resolves once the writers have closed it too. */
  close(): Promise<void>;
}

export async function openOutputPipe(
  { uid, gid }: Account,
  onText: (piece: string) => void,
): Promise<OutputPipe> {
  // The agent's sandbox shares no other memory file system with all users.
  const directory = `/dev/shm/bulkhead-${randomUUID()}`;
  const path = `${directory}/output`;
  const remove = (): void => rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory);
  try {
    chmodSync(directory, 0o711);
    const { code, stderr } = await runCommand("mkfifo", ["-m", "600", path]);
    if (code !== 0) throw new Error(`cannot create a pipe for its output: ${stderr.trim()}`);
    const reader = new Socket({
      fd: openSync(path, constants.O_RDONLY | constants.O_NONBLOCK),
      writable: false,
    });
    // Without a writer of our own, the pipe of a program that never starts would never end.
    const writer = openSync(path, constants.O_WRONLY);
    chownSync(path, uid, gid);
    const closed = new Promise<void>((resolve) => reader.on("close", () => resolve()));
    reader
      .setEncoding("utf8")
      .on("data", onText)
      .on("error", () => undefined);
    return {
      path,
      close() {
        closeSync(writer);
        remove();
        return closed;
      },
    };
  } catch (error) {
    remove();
    throw error;
  }
}
