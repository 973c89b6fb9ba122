/** The options and the environment that the installed service has: what is tested and measured is what runs on nodes. */
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

const installScript = fileURLToPath(new URL("../../../node/install.sh.template", import.meta.url));

export function serviceOptions(): string[] {
  const text = readFileSync(installScript, "utf8");
  const [, options] = /^NODE_OPTIONS_OF_SERVICE="(.+)"$/m.exec(text) ?? [];
  if (options === undefined) throw new Error(`${installScript} does not say how Node is started.`);
  return options.split(" ");
}

function serviceEnvironment(): string[] {
  const [, assignments] = /^Environment=(.+)$/m.exec(readFileSync(installScript, "utf8")) ?? [];
  if (assignments === undefined) throw new Error(`${installScript} sets no environment.`);
  return ["env", ...assignments.split(" ")];
}

/** Node as the service starts it. */
export const serviceNode = (): string[] => [...serviceEnvironment(), process.execPath, ...serviceOptions()];
