/** Reads the installed service's Node.js options and environment, so that tests and benchmarks match production. */
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

const installScript = fileURLToPath(new URL("../../../node/install.sh.template", import.meta.url));

export function serviceOptions(): string[] {
  const text = readFileSync(installScript, "utf8");
  const [, options] = /^NODE_OPTIONS_OF_SERVICE="(.+)"$/m.exec(text) ?? [];
  if (options === undefined) throw new Error(`${installScript} does not define the Node.js options.`);
  return options.split(" ");
}

function serviceEnvironment(): string[] {
  const [, assignments] = /^Environment=(.+)$/m.exec(readFileSync(installScript, "utf8")) ?? [];
  if (assignments === undefined) throw new Error(`${installScript} sets no environment.`);
  // The script expands `${...}` to a setting that only a controller with its own certificate needs.
  return ["env", ...assignments.replaceAll(/\$\{.*?\}/g, "").split(" ")];
}

/** The command line that the service uses to start Node.js. */
export const serviceNode = (): string[] => [...serviceEnvironment(), process.execPath, ...serviceOptions()];
