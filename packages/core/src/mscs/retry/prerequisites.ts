/** The prerequisites of a resource that a node can check without starting it. */
import { outputText, type ProgramOutput } from "../../fleet/index.ts";
import { resourceType } from "../resources/types.ts";
import type { MscsResource } from "../types.ts";

const programDirectories = ["/usr/bin", "/usr/sbin", "/usr/local/bin", "/usr/local/sbin"];
export const unitDirectories = [
  "/etc/systemd/system",
  "/run/systemd/system",
  "/usr/lib/systemd/system",
  "/lib/systemd/system",
];

/**
 * The devices, programs, units and files mentioned in the resource's settings or last failure. Some may never
 * exist.
 */
export function neededPaths(resource: MscsResource, lastFailure: ProgramOutput | null): string[] {
  const text = `${JSON.stringify(resource)} ${outputText(lastFailure ?? "")}`;
  const named = text.match(/(?<![\w/])\/[\w@+.:/-]*\w/g) ?? [];
  const program = resourceType(resource.type).program?.(resource)?.program;
  const unit = resource.type === "genericService" ? unitFile(resource.unit) : undefined;
  return [...new Set([...named, ...inEach(programDirectories, program), ...inEach(unitDirectories, unit)])];
}

function inEach(directories: readonly string[], name: string | undefined): string[] {
  if (name === undefined) return [];
  return name.startsWith("/") ? [name] : directories.map((directory) => `${directory}/${name}`);
}

export function unitFile(unit: string): string {
  return unit.includes(".") ? unit : `${unit}.service`;
}
