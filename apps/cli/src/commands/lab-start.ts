/** `bulkhead lab` without a subcommand runs the `npm start` script, which parses its own options. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { installedVersion, productDir } from "@bulkhead/controller/paths";
import type { Command } from "commander";
import { hasServer, labDataDir } from "../data-dirs.ts";
import type { Session } from "../session.ts";

const help = `
Without a command, the lab runs until you press Ctrl-C. It accepts the options of npm start, including:
  --port N      port for the console and API (default 7700)
  --data DIR    data directory (default ${labDataDir()})
  --pairs HOW   recommended (default): replicated PostgreSQL with backups; one: shared disks and fencing
  --reset       delete existing lab data first
  --yes         install system packages and reset without asking`;

/** Call this after adding the subcommands, or they inherit the tolerance for unknown arguments. */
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
