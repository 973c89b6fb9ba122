/** Measures a file system. */
import { statfsSync } from "node:fs";
import type { DiskUsage } from "@bulkhead/core/fleet";

/** Null if the path is gone. It blocks for as long as a network file system does not respond. */
export function diskUsageOf(path: string): DiskUsage | null {
  try {
    const { blocks, bfree, bavail, bsize, files, ffree } = statfsSync(path);
    const safe = (value: number): number => Math.max(0, Math.min(value, Number.MAX_SAFE_INTEGER));
    return {
      path,
      totalBytes: safe((blocks - bfree + bavail) * bsize),
      freeBytes: safe(bavail * bsize),
      totalInodes: safe(files),
      freeInodes: safe(ffree),
    };
  } catch {
    return null;
  }
}
