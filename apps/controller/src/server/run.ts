/**
 * Runs a controller and shuts it down gracefully on SIGTERM, SIGINT or SIGHUP, or when its database is lost. With `hasLifeline`, it
 * also stops when standard input closes, so that it never outlives its parent.
 */
import { setFlagsFromString } from "node:v8";
import { errorText } from "@bulkhead/core/fleet";
import { createLogger, type Logger, systemClock } from "@bulkhead/runtime";
import { StartupError } from "../base/startup-error.ts";
import { type Controller, type ControllerOptions, startController } from "./controller.ts";
import type { DatabaseLoss } from "./database.ts";
import { withDefaultTls } from "./default-tls.ts";

/** A graceful shutdown takes well under a second, so after this long it is hung. */
const stopWithinMs = 20_000;

export interface RunOptions extends Omit<ControllerOptions, "clock" | "log" | "onDatabaseLost"> {
  hasLifeline: boolean;
  logLevel: string;
  onReady(controller: Controller, log: Logger): void;
}

export function runController({ hasLifeline, logLevel, onReady, ...options }: RunOptions): void {
  // On a machine with much memory, V8 lets the heap grow to four times its live size before it collects.
  setFlagsFromString("--heap-growing-percent=50");
  const log = createLogger({ name: "controller", level: logLevel });
  let controller: Controller | null = null;
  let ending: Promise<void> | null = null;

  function end(reason: string, code: number): void {
    ending ??= (async () => {
      log.info({ reason }, "controller stopping");
      setTimeout(() => process.exit(1), stopWithinMs).unref();
      await starting;
      await controller?.stop();
      log.info({}, "controller stopped");
      process.exit(code);
    })();
  }

  const onDatabaseLost = ({ message, isTaken, needsReload = false }: DatabaseLoss) => {
    process.stderr.write(`${message}\n`);
    // A graceful shutdown writes to the database, which now belongs to another controller.
    if (isTaken) process.exit(1);
    if (needsReload && ending === null) starting = starting.then(restart).catch(cannotStart);
    else end("the database is unavailable", 1);
  };

  async function start(): Promise<Controller> {
    controller = await startController({
      ...withDefaultTls(options),
      clock: systemClock,
      log,
      onDatabaseLost,
      ownsProcess: true,
    });
    log.info({ url: controller.url }, "controller ready");
    return controller;
  }

  async function restart(): Promise<void> {
    await controller?.stop();
    await start();
  }

  function cannotStart(error: unknown): void {
    if (!(error instanceof StartupError)) log.error({ err: error }, "controller cannot start");
    process.stderr.write(`${errorText(error)}\n`);
    process.exit(error instanceof StartupError ? error.exitCode : 1);
  }

  for (const signal of ["SIGTERM", "SIGINT", "SIGHUP"] as const) process.on(signal, () => end(signal, 0));
  process.on("unhandledRejection", (error) => log.error({ err: error }, "unhandled rejection"));
  if (hasLifeline) {
    process.stdin
      .on("end", () => end("the lifeline closed", 0))
      .on("error", () => end("the lifeline broke", 0));
    process.stdin.resume();
  }
  let starting = start()
    .then((started) => onReady(started, log))
    .catch(cannotStart);
}
