/** Starts the controller with its database, API and console, and waits until it is ready. */
import fs from "node:fs";
import net from "node:net";
import path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { root } from "../bootstrap.mjs";
import { Child } from "./child.ts";
import type { Instance } from "./instance.ts";
import { throwIfInterrupted } from "./interrupt.ts";
import type { StartOptions } from "./options.ts";
import { compileCache, programFile, startCommand } from "./product.ts";
import { runtimeNode, semiSpaceFlag } from "./setup.ts";
import { step, UserError } from "./steps.ts";

const readyWithinMs = 120_000;

/** The contents of `controller.json`. */
export interface ControllerInfo {
  url: string;
  localUrl: string;
  /** Present until the first administrator exists. */
  setupUrl?: string;
}

/** Throws a UserError if the address and port cannot be bound. */
export async function checkPort({ host, port }: StartOptions): Promise<void> {
  const server = net.createServer();
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    server.listen(port, host, resolve);
  }).catch((error: NodeJS.ErrnoException) => {
    if (error.code === "EACCES")
      throw new UserError(
        `This user is not allowed to listen on port ${port}.`,
        "Choose a port above 1023 with --port.",
      );
    if (error.code === "EADDRINUSE")
      throw new UserError(
        `Port ${port} is already in use.`,
        `Stop the program that uses it, or choose another port: ${startCommand} --port ${port < 65_535 ? port + 1 : 7700}`,
      );
    if (error.code === "EADDRNOTAVAIL" || error.syscall === "getaddrinfo")
      throw new UserError(
        `--host ${host} is not an address of this machine.`,
        'Use an address that "ip address" lists, or 0.0.0.0 for all addresses.',
        2,
      );
    throw new UserError(
      `Cannot listen on port ${port} of ${host} (${error.code}).`,
      "Check that the loopback interface is up.",
    );
  });
  await new Promise((resolve) => server.close(resolve));
}

export interface RunningController extends ControllerInfo {
  child: Child;
}

export async function startController(options: StartOptions, instance: Instance): Promise<RunningController> {
  return step("Start database and controller", async () => {
    const logs = path.join(options.data, "logs");
    fs.mkdirSync(logs, { recursive: true });
    const infoFile = path.join(options.data, "controller.json");
    fs.rmSync(infoFile, { force: true });
    const publicUrl = options.publicUrl === null ? [] : ["--public-url", options.publicUrl];
    const proxies = options.trustedProxies === null ? [] : ["--trusted-proxies", options.trustedProxies];
    const listen = ["--host", options.host, "--port", String(options.port), ...proxies];
    const args = ["--data", options.data, ...listen, ...publicUrl, "--log-level", options.logLevel];
    const child = new Child({
      name: "controller",
      file: runtimeNode(),
      args: [semiSpaceFlag, programFile("controller"), ...args, "--lifeline"],
      cwd: root,
      env: {
        ...compileCache(options.data),
        ...(options.databaseUrl ? { BULKHEAD_DATABASE_URL: options.databaseUrl } : {}),
      },
      logFile: path.join(logs, "controller.log"),
    });
    instance.adopt(child);
    const found = await waitUntilReady(child, infoFile);
    instance.announce(found.url);
    return { ...found, child };
  });
}

/** The controller writes `file` when it is ready. If it exits before that, its log has the reason. */
async function waitUntilReady(child: Child, file: string): Promise<ControllerInfo> {
  const begin = performance.now();
  while (performance.now() - begin < readyWithinMs) {
    throwIfInterrupted();
    if (!child.isRunning)
      throw new UserError(`The controller did not start.\n${child.tail()}\n`, `Full log: ${child.logFile}`);
    if (fs.existsSync(file)) {
      const info = JSON.parse(fs.readFileSync(file, "utf8")) as ControllerInfo;
      const answer = await fetch(`${info.localUrl}/readyz`).catch(() => null);
      if (answer?.ok) return info;
    }
    await pause(100);
  }
  await child.stop();
  throw new UserError(
    `The controller was not ready after ${readyWithinMs / 1000} s.`,
    `Full log: ${child.logFile}`,
  );
}
