/**
 * The space on the mounts that probes check. A probe's empty file fits on a full share, and failing every host's probe would help no
 * client. So each attempt notes the space, which the agent cannot ask a network file system for without risking a hang.
 */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import type { DiskUsage } from "@bulkhead/core/fleet";

export const mountDirectory = "/run/bulkhead-mounts";
/** Three of the longest periods. An older note is from a probe that was removed, or that hangs. */
const currentMs = 180_000;

/** Never throws. A share without free inodes fails its probe instead. */
export function readMountUsage(nowMs: number, directory: string = mountDirectory): DiskUsage[] {
  try {
    return readdirSync(directory)
      .filter((name) => name.endsWith(".usage"))
      .map((name) => join(directory, name))
      .filter((file) => nowMs - statSync(file).mtimeMs < currentMs)
      .flatMap((file) => parseUsage(readFileSync(file, "utf8")) ?? []);
  } catch {
    return [];
  }
}

function parseUsage(text: string): DiskUsage | null {
  const [, path, ...numbers] = /^(.+)\n(\d+) (\d+) (\d+) (\d+)\n/.exec(text) ?? [];
  if (path === undefined) return null;
  const [size = 0, blocks = 0, free = 0, available = 0] = numbers.map(Number);
  // Object storage claims exabytes.
  const bytes = (count: number): number => Math.max(0, Math.min(count * size, Number.MAX_SAFE_INTEGER));
  const totalBytes = bytes(blocks - free + available);
  return { path, totalBytes, freeBytes: bytes(available), totalInodes: 0, freeInodes: 0 };
}
