/** Runs a server from a system package on a local port until the test ends. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, statSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { expect, onTestFinished } from "vitest";
import { eventually } from "./story.ts";

export async function freePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  server.close();
  return port;
}

/** Returns "" if the program is not installed. */
export const installed = (name: string): string =>
  [`/usr/bin/${name}`, `/usr/sbin/${name}`].find(existsSync) ?? "";

export interface Daemon {
  address: string;
  start(): Promise<void>;
  stop(): Promise<void>;
  signal(name: NodeJS.Signals): void;
}

/** `readyFile`: the server must have written to it before anything connects. */
export async function daemon(
  program: string,
  words: (port: number) => string[],
  readyFile?: string,
): Promise<Daemon> {
  const port = await freePort();
  let child: ChildProcess | undefined;
  const end = async (signal: NodeJS.Signals) => {
    if (child?.kill(signal)) await once(child, "exit");
  };
  onTestFinished(() => end("SIGKILL"));
  return {
    address: `127.0.0.1:${port}`,
    async start() {
      child = spawn(installed(program), words(port), { stdio: "ignore" });
      await eventually(async () => {
        if (readyFile) expect(statSync(readyFile).size).toBeGreaterThan(0);
        const socket = connect(port, "127.0.0.1");
        await once(socket, "connect");
        socket.destroy();
      });
    },
    stop: () => end("SIGTERM"),
    signal: (name) => void child?.kill(name),
  };
}
