/** Reads system files that may be missing. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** Null if reading fails. For example, a process can exit while it is being read. */
export function orNull<T>(read: () => T): T | null {
  try {
    return read();
  } catch {
    return null;
  }
}

/** Empty if the file cannot be read. */
export function textOf(file: string): string {
  return orNull(() => readFileSync(file, "utf8")) ?? "";
}

/** Empty if the directory cannot be read. */
export function filesIn(directory: string): string[] {
  return orNull(() => readdirSync(directory)) ?? [];
}

export function osReleaseOf(root: string): string {
  return textOf(join(root, "etc/os-release")) || textOf(join(root, "usr/lib/os-release"));
}
