/** The documented setup steps, run on a VM. */

import { randomBytes } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Background } from "../machines/background.ts";
import { command } from "../machines/manual.ts";
import {
  expectSuccess,
  publicUrl,
  startController,
  tokenFromApi,
  waitUntilOnline,
} from "../machines/steps.ts";
import { bulkhead, data, type ProcessResult, runProgram } from "../system.ts";
import type { Vm } from "./vm.ts";

/** A controller with an empty fleet, on the VMs' network. */
export const startEmptyController = (): Promise<Background> =>
  startController("--host 0.0.0.0 --reset --yes");

export async function enroll(vm: Vm): Promise<void> {
  await vm.write("/root/token", await tokenFromApi(vm.name));
  const install = command(/install\.sh/, { controller: publicUrl });
  await vm.sh(`${install.replace("sudo", "BULKHEAD_TOKEN_FILE=/root/token")}; sync`);
  await waitUntilOnline([vm.name]);
}

/** A spare node that only checks services needs no kernel of its own, so its agent runs beside the test. */
export async function startObserver(name: string): Promise<Background> {
  const root = join(data, "../vms", name);
  mkdirSync(join(root, "etc"), { recursive: true });
  writeFileSync(join(root, "etc/machine-id"), randomBytes(16).toString("hex"));
  writeFileSync(join(root, "token"), await tokenFromApi(name));
  const env = {
    BULKHEAD_ROOT: root,
    BULKHEAD_TOKEN_FILE: join(root, "token"),
    BULKHEAD_NODE: process.execPath,
  };
  await expectSuccess(runProgram("sh", ["-c", `curl -fsS ${publicUrl}/install.sh | sh`], env));
  const agent = new Background("sh", [
    "-c",
    'BULKHEAD_ROOT=$0 "$0/usr/local/bin/bulkhead-agent" run & read -r _; kill $!; wait',
    root,
  ]);
  await waitUntilOnline([name]);
  return agent;
}

/** Runs `bulkhead plan` or `bulkhead apply` on a fleet file, and resolves with the output. */
export function withFleetFile(yaml: string, ...args: string[]): Promise<string> {
  return expectSuccess(tryFleetFile(yaml, ...args));
}

export function tryFleetFile(yaml: string, ...args: string[]): Promise<ProcessResult> {
  const file = join(data, "fleet.yaml");
  writeFileSync(file, yaml);
  return bulkhead(...args, "-f", file);
}

/** Resolves when the machine has booted again. */
export async function reboot(vm: Vm): Promise<void> {
  const earlier = await vm.booted();
  // The connection that carries the command does not survive the shutdown.
  await vm.sh("systemd-run --quiet --on-active=1 --timer-property=AccuracySec=100ms reboot");
  await vm.booted(earlier);
}
