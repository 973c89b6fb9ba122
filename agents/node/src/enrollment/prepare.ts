/** `bulkhead-agent prepare`: lists what a role needs on this machine, asks once, and applies it. */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { tierNames } from "@bulkhead/core/firewall";
import { knownDistribution, type MachineRole, machineRoles } from "@bulkhead/core/fleet";
import type { NodePaths } from "../base/paths.ts";
import { osReleaseOf } from "../base/system-files.ts";
import { write, writeLine } from "../base/terminal.ts";
import { readFirewall } from "../machine/read-firewall.ts";
import { postgresPrograms } from "../machine/software.ts";
import type { SystemReader } from "../machine/system.ts";
import { roleOf } from "./firewall-advice.ts";
import { preparationFor } from "./preparation.ts";

export interface PrepareOptions {
  paths: NodePaths;
  system: SystemReader;
  yes?: boolean;
  /** The controller's URL. */
  controller?: string;
}

/** Rejects with a message for the admin. */
export async function prepare(
  role: MachineRole,
  { paths, system, yes, controller }: PrepareOptions,
): Promise<void> {
  const { title, service: wanted } = machineRoles[role];
  const distribution = knownDistribution(osReleaseOf(paths.root));
  if (!distribution)
    throw new Error(
      "Bulkhead doesn't know this system's packages. Install them yourself, and use a token without a role.",
    );
  const [{ service }, { servicesSeen }, firewall] = await Promise.all([
    roleOf(paths.socket),
    system.inventory(),
    readFirewall(),
  ]);
  const other =
    service === "none" ? servicesSeen.find((seen) => (seen === "wlbs") !== (wanted === "wlbs")) : service;
  if (other !== undefined && other !== wanted)
    throw new Error(
      `This machine is a ${tierNames[other]}, so it cannot be a ${title} too. Use another machine. Nothing was changed.`,
    );
  const hasController = existsSync(join(paths.root, "etc/bulkhead/server.yaml"));
  if (hasController && role === "postgresql")
    throw new Error(
      "The pair would take over the controller's own PostgreSQL. Use this machine as the witness. Nothing was changed.",
    );
  const steps = preparationFor(role, {
    distribution,
    firewall,
    hasPostgresql: postgresPrograms(paths.root).length > 0,
    isMember: service === wanted,
    controllerPort: (hasController && Number(URL.parse(controller ?? "")?.port)) || null,
  });
  if (steps.length === 0) return;
  writeLine([`To prepare this machine as a ${title}:`, ...steps.map(({ text }) => `  - ${text}`)].join("\n"));
  if (!yes && !(await isConfirmed()))
    throw new Error("Nothing was changed. To agree in a script, use --yes.");
  if (paths.root !== "/") return writeLine(`Trial run under ${paths.root}: skipping these steps.`);
  for (const { text, script } of steps) {
    const { status } = spawnSync("sh", ["-ec", script], {
      cwd: "/",
      stdio: ["ignore", "inherit", "inherit"],
    });
    if (status !== 0) throw new Error(`This step failed: ${text}\nFix the error above, and run this again.`);
  }
}

async function isConfirmed(): Promise<boolean> {
  write("Continue? [y/N] ");
  const lines = createInterface({ input: process.stdin, terminal: false });
  const answer = await lines[Symbol.asyncIterator]().next();
  lines.close();
  return /^\s*y(es)?\s*$/i.test(String(answer.value));
}
