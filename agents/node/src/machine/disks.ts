/** Watches the space on the node's local file systems, and on the mounts that its probes check. It spawns nothing. */

import { readFileSync } from "node:fs";
import { ampleBytes, type DiskUsage, type LowDisk, lowDisks, systemDirectories } from "@bulkhead/core/fleet";
import { type Clock, diskUsageOf, readMountUsage, systemClock } from "@bulkhead/runtime";
import { orNull } from "../base/system-files.ts";
import { parseMounts } from "./block-devices.ts";

/** No network file systems, because a query can hang. */
const diskTypes = /^(ext[234]|xfs|btrfs|zfs|f2fs|bcachefs|jfs)$/;
const unrelatedPaths = /^\/(boot|efi|media|snap|run|var\/lib\/(docker|containers|kubelet)\/.*)(\/|$)/;
const disksMax = 64;
const checkEveryMs = 9_000;

/** One mount point for each file system that matters. All local disks do, because WAL and tablespaces can be anywhere. */
export function watchedMounts(mountinfo: string, ignored: readonly string[]): string[] {
  const all = parseMounts(mountinfo);
  // A later mount hides an earlier one at the same path.
  const mounts = [...new Map(all.map((mount) => [mount.path, mount])).values()].sort(
    (a, b) => a.path.length - b.path.length,
  );
  const system = systemDirectories.map((wanted) =>
    mounts.findLast(({ path }) => path === "/" || `${wanted}/`.startsWith(`${path}/`)),
  );
  return mounts
    .filter(
      (mount) =>
        mount.isWritable &&
        (diskTypes.test(mount.type)
          ? !unrelatedPaths.test(mount.path)
          : system.includes(mount) &&
            (mount.type === "tmpfs" || (mount.type === "overlay" && mount.path === "/"))),
    )
    .filter(({ device }, index, list) => list.findIndex((other) => other.device === device) === index)
    .map(({ path }) => path)
    .filter((path) => !ignored.includes(path))
    .slice(0, disksMax);
}

const ignoredPaths = (): string[] => process.env["BULKHEAD_IGNORE_DISKS"]?.split(":") ?? [];

export function readMounts(): string[] {
  return watchedMounts(readFileSync("/proc/self/mountinfo", "utf8"), ignoredPaths());
}

export function readDisks(): DiskUsage[] {
  const local = readMounts();
  const skipped = [...local, ...ignoredPaths()];
  const probed = readMountUsage(systemClock.nowMs()).filter(({ path }) => !skipped.includes(path));
  return [...local.flatMap((path) => diskUsageOf(path) ?? []), ...probed].slice(0, disksMax);
}

/** `isShared`: the node is a container, which sees its host's disk. */
export function lowDiskReader(clock: Pick<Clock, "monotonicMs">): (isShared: boolean) => LowDisk[] {
  let low: LowDisk[] = [];
  let dueMs = 0;
  return (isShared) => {
    if (clock.monotonicMs() < dueMs) return low;
    dueMs = clock.monotonicMs() + checkEveryMs;
    const disks = orNull(readDisks);
    if (disks !== null) low = lowDisks(disks, low, isShared ? ampleBytes.shared : ampleBytes.own);
    return low;
  };
}
