/**
 * `npm start`: from a fresh clone to a console with a real fleet. Installs what is missing, builds what is stale, starts the
 * controller and the lab, and stops them in reverse order. Independent steps overlap. The package bundles this script as
 * `bulkhead lab`.
 */
import fs from "node:fs";
import type { Child } from "./lib/child.ts";
import { checkPort, type RunningController, startController } from "./lib/controller.ts";
import { Instance } from "./lib/instance.ts";
import { cancelWork, interrupted, stopOnSignals } from "./lib/interrupt.ts";
import { keepController } from "./lib/keep-controller.ts";
import { confirmLabPackages, type LabCheck, type LabStart, startLab } from "./lib/lab.ts";
import { readOptions, type StartOptions } from "./lib/options.ts";
import { isInstalled } from "./lib/product.ts";
import { ask, canAsk } from "./lib/prompt.ts";
import { removeData } from "./lib/remove-data.ts";
import {
  checkSpace,
  setUpConsole,
  setUpControllerBuilds,
  setUpPackages,
  setUpPostgres,
} from "./lib/setup.ts";
import { print, reportError, step, UserError } from "./lib/steps.ts";
import { printConsoleLink, printSummary } from "./lib/summary.ts";
import type { Announcement } from "./lib/temporary-system.ts";

/** Initial space for the database and the lab's disks. */
const dataBytesMin = 1e9;

async function main(): Promise<void> {
  const options = readOptions();
  print("\nBulkhead\n");
  const instance = new Instance(options.data);
  let stopped: Promise<void> | undefined;
  const stop = () => (stopped ??= stopAll(instance));
  stopOnSignals(stop, options);
  try {
    await instance.claim();
    await run(options, instance);
  } finally {
    // After one step has failed, others may still be running.
    await cancelWork();
    await stop();
  }
}

async function run(options: StartOptions, instance: Instance): Promise<void> {
  const begin = performance.now();
  await checkPort(options);
  if (options.reset) await reset(options);
  checkSpace(options.data, dataBytesMin);
  const [site, lab] = await startAll(options, instance);
  printSummary({ site, lab, seconds: (performance.now() - begin) / 1000, options });
  const { url, setupUrl } = site;
  const announcement: Announcement = { url, setupUrl, lab: lab.isUp && lab.problems.length === 0 };
  if (options.announce) console.log(JSON.stringify(announcement));
  // Without a lab, there is nothing to keep running.
  if (!lab.isUp)
    throw new UserError(`${await site.child.exitMessage()}\n`, `Full log: ${site.child.logFile}`);
  for (const child of instance.children) if (child.name === "lab") void reportExit(child);
  await keepController(site, options, instance);
}

/** Starts each step as soon as the steps that it needs are done. Rejects with the first failure. */
async function startAll(
  options: StartOptions,
  instance: Instance,
): Promise<[RunningController, LabCheck & LabStart]> {
  // This may prompt, so it comes before any step.
  const installLabPackages = options.withLab
    ? await confirmLabPackages({ assumeYes: options.yes })
    : async (): Promise<LabCheck> => ({ possible: false, why: "It is disabled by --no-lab." });
  const checkout = isInstalled ? null : setUpCheckout(options);
  // The controller waits for the system packages too, because they can include the PostgreSQL that it runs.
  const prepared = Promise.all([installLabPackages(), checkout?.controller]);
  const controller = prepared.then(() => startController(options, instance));
  let isLabStarting = false;
  // Booting nodes would starve the console's build, and its link would come only once the fleet is up.
  const lab = Promise.all([prepared, checkout?.console]).then(async ([[check]]) => {
    if (!check.possible) return { ...check, isUp: false, problems: [], why: check.why ?? null };
    isLabStarting = true;
    const started = await startLab(options, instance);
    isLabStarting = false;
    return { ...check, ...started };
  });
  const site = Promise.all([controller, checkout?.console]).then(([info]) => {
    if (isLabStarting) printConsoleLink(info, options);
    return info;
  });
  return Promise.all([site, lab]);
}

/** The controller reads the console's files on each request, so it can start before they are built. */
function setUpCheckout({ databaseUrl }: StartOptions): Record<"controller" | "console", Promise<unknown>> {
  const packages = setUpPackages();
  return {
    controller: packages.then(() => Promise.all([setUpControllerBuilds(), !databaseUrl && setUpPostgres()])),
    console: packages.then(setUpConsole),
  };
}

/** Deletes the contents of the data directory, which this process has already locked. */
async function reset({ data, yes }: StartOptions): Promise<void> {
  if (fs.readdirSync(data).every((name) => name.startsWith("start.json"))) return;
  if (!yes) {
    const what = `everything in ${data}: fleet, users, audit log`;
    if (!canAsk())
      throw new UserError(`--reset would delete ${what}.`, "To confirm without a terminal, add --yes.", 2);
    if ((await ask(`  Delete ${what}? Type "delete" to continue: `)) !== "delete")
      throw new UserError("Nothing was deleted.", "Start without --reset to keep the data.");
  }
  await step(`Delete ${data}`, async () => removeData(data));
}

async function reportExit(lab: Child): Promise<void> {
  const message = await lab.exitMessage();
  if (!interrupted())
    print(
      `\n${message}\nThe console and the controller keep running. Restart Bulkhead to get the lab back. Full log: ${lab.logFile}`,
    );
}

async function stopAll(instance: Instance): Promise<void> {
  for (const child of instance.children.filter(({ isRunning }) => isRunning).reverse())
    await step(`Stop ${child.name}`, () => child.stop());
  instance.release();
}

// After a stop signal, errors of interrupted work are expected, and the signal handler exits.
main().then(
  () => interrupted() || process.exit(0),
  (error) => interrupted() || process.exit(reportError(error)),
);
