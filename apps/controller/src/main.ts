/** Starts the controller from a checkout. An installed controller is started by `command/command.ts`. */
import { readCommandLine } from "./command/checkout-options.ts";
import { runController } from "./server/run.ts";

const { data, lifeline, ...options } = readCommandLine(process.argv, process.env);

runController({
  ...options,
  dataDir: data,
  hasLifeline: lifeline,
  onReady({ setupUrl }) {
    // With a lifeline, stdout is a log file, so the secret link is written only to controller.json (0600).
    if (setupUrl && !lifeline) process.stdout.write(`First sign-in (works once): ${setupUrl}\n`);
  },
});
