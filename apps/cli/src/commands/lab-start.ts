/** `bulkhead lab` without a verb: the start of `npm start`, which reads its own options. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { installedVersion, productDir } from "@bulkhead/controller/places";
import type { Command } from "commander";
import { hasServer, labDataDir } from "../data-dirs.ts";
import type { Session } from "../session.ts";

const help = `
Without a command it runs until Ctrl-C, and takes the options of npm start. The usual ones:
  --port N      port of console and API (default 7700)
  --data DIR    where its data is kept (default ${labDataDir()})
  --pairs two   a second pair
  --reset       delete its data first
  --yes         install system packages and reset without asking`;

/** Call it after the verbs are added: they would inherit that it takes any words. */
export function addStart(lab: Command, session: Session): void {
  lab
    .helpCommand(true)
    .addHelpText("after", help)
    .allowUnknownOption()
    .allowExcessArguments()
    .action(async () => {
      const [first] = lab.args;
      if (first !== undefined && !first.startsWith("-")) lab.error(`error: unknown command '${first}'`);
      const start = join(productDir, installedVersion === null ? "scripts/start.ts" : "dist/start.mjs");
      const data = session.dataDir();
      const usual = data === labDataDir() && !hasServer() ? ["--usual-data"] : [];
      process.argv = [process.execPath, start, "--data", data, ...usual, ...lab.args];
      await import(pathToFileURL(start).href);
    });
}
