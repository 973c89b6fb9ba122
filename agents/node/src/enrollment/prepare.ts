/** `bulkhead-agent prepare`: lists what a role needs on this machine, asks once, and applies it. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { tierNames } from "@bulkhead/core/firewall";
import { errorText, knownDistribution, type MachineRole, machineRoles } from "@bulkhead/core/fleet";
import { runWithLongTimeout } from "@bulkhead/runtime";
import { limitedStdin } from "@bulkhead/runtime/user-input";
import type { NodePaths } from "../base/paths.ts";
import { storeRole } from "../base/role.ts";
import { osReleaseOf } from "../base/system-files.ts";
import { write, writeLine } from "../base/terminal.ts";
import type { SystemReader } from "../machine/system.ts";
import { roleOf } from "./firewall-advice.ts";
import { preparationFor } from "./preparation.ts";
import { type PreparationStep } from "./step.ts";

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
  const [{ service }, { servicesSeen }] = await Promise.all([roleOf(paths.socket), system.inventory()]);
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
  const steps = await preparationFor(role, {
    distribution,
    root: paths.root,
    run: runWithLongTimeout,
    isMember: service === wanted,
    controllerPort: (hasController && Number(URL.parse(controller ?? "")?.port)) || null,
  });
  if (steps.length > 0) {
    const list = steps.map(({ text }, at) => `  ${at + 1}. ${text}`);
    writeLine([`To prepare this machine as a ${title}:`, ...list].join("\n"));
    if (!yes && !(await isConfirmed()))
      throw new Error("Nothing was changed. To agree in a script, use --yes.");
    if (paths.root !== "/") return writeLine(`Trial run under ${paths.root}: skipping these steps.`);
    await runSteps(steps);
  }
  storeRole(paths.role, role);
  writeLine(`This machine is prepared as a ${title}.`);
}

async function runSteps(steps: readonly PreparationStep[]): Promise<void> {
  for (const [at, step] of steps.entries()) {
    write(`Step ${at + 1} of ${steps.length}... `);
    try {
      writeLine(await step.run());
    } catch (error) {
      writeLine("failed.");
      throw new Error(`${errorText(error)}\nFix the cause, and run this again.`);
    }
  }
}

async function isConfirmed(): Promise<boolean> {
  write("Continue? [y/N] ");
  const lines = createInterface({ input: limitedStdin(), terminal: false });
  const answer = await lines[Symbol.asyncIterator]().next();
  lines.close();
  return /^\s*y(es)?\s*$/i.test(String(answer.value));
}
