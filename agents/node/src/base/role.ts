/** The role that this machine was last prepared for. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { type MachineRole, machineRoleNames } from "@bulkhead/core/fleet";
import { textOf } from "./system-files.ts";

/** Undefined if the machine was enrolled without a role, or before roles were recorded. */
export function loadRole(path: string): MachineRole | undefined {
  const text = textOf(path).trim();
  return machineRoleNames.find((role) => role === text);
}

export function storeRole(path: string, role: MachineRole): void {
  if (loadRole(path) === role) return;
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  writeFileSync(path, `${role}\n`);
}
