/** Restarts the controller whenever it exits, as systemd does for an installed one. The lab's fleet keeps serving meanwhile. */
import { setTimeout as pause } from "node:timers/promises";
import { type RunningController, startController } from "./controller.ts";
import type { Instance } from "./instance.ts";
import { throwIfInterrupted } from "./interrupt.ts";
import type { StartOptions } from "./options.ts";
import { print, UserError } from "./steps.ts";
import { printRestart } from "./summary.ts";

const restartAfterMs = 1_000;
const retryAfterMs = 10_000;

/** Rejects once the script is stopping. */
export async function keepController(
  first: RunningController,
  options: StartOptions,
  instance: Instance,
): Promise<never> {
  for (let { child } = first; ;) {
    const message = await child.exitMessage();
    throwIfInterrupted();
    print(
      `\n${message}\nThe lab keeps running, and the controller starts again. Full log: ${child.logFile}\n`,
    );
    await pause(restartAfterMs);
    const controller = await startUntilReady(options, instance);
    printRestart(controller, options);
    child = controller.child;
  }
}

/** Its database may be unreachable for a while, or its code half edited. */
async function startUntilReady(options: StartOptions, instance: Instance): Promise<RunningController> {
  for (;;) {
    try {
      return await startController(options, instance);
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      print(`\n${error.message}\nTrying again in ${retryAfterMs / 1000} s.\n`);
      await pause(retryAfterMs);
    }
  }
}
