/** Decides when a file system is nearly full. Agents and the controller use the same limits. */

export interface DiskUsage {
  /** The mount point, or a directory on the file system. */
  path: string;
  /** Used plus available, as `df` counts: blocks that are reserved for root don't help a database. */
  totalBytes: number;
  freeBytes: number;
  /** 0 if the file system has no fixed number. */
  totalInodes: number;
  freeInodes: number;
}

/** Has no exact amounts, so that the inventory is not resent after every write. */
export interface LowDisk {
  path: string;
  lacks: "space" | "inodes";
  usedPercent: number;
  isFull: boolean;
}

/** The agent, the journal and Pacemaker write here, so these count even on a tmpfs. */
export const systemDirectories: readonly string[] = [
  "/",
  "/etc",
  "/run",
  "/dev/shm",
  "/var/lib/bulkhead",
  "/var/lib/pacemaker",
  "/var/log",
];

const mebibyte = 2 ** 20;

/** This much free space is enough on a disk of any size. `shared` is for a container or controller on another system's large disk. */
export const ampleBytes = { own: 20_480 * mebibyte, shared: 1_024 * mebibyte };

/** A state ends only this far above its limit, so that a disk that hovers around the limit alerts once. */
const recoveryFactor = 1.25;

export function usedPercentOf(free: number, total: number): number {
  return total === 0 ? 0 : Math.floor((100 * (total - free)) / total);
}

/** `before` is the previous result. */
export function lowDisks(disks: readonly DiskUsage[], before: readonly LowDisk[], ample: number): LowDisk[] {
  return disks.flatMap(({ path, totalBytes, freeBytes, totalInodes, freeInodes }) => {
    const last = before.find((disk) => disk.path === path);
    const measures = [
      { lacks: "space", free: freeBytes, total: totalBytes, low: ample, full: 32 * mebibyte },
      { lacks: "inodes", free: freeInodes, total: totalInodes, low: 100_000, full: 100 },
    ] as const;
    const found = measures
      .filter(({ free, total, low }) => free < Math.min(total / 10, low) * (last ? recoveryFactor : 1))
      .map(
        ({ lacks, free, total, full }): LowDisk => ({
          path,
          lacks,
          usedPercent: usedPercentOf(free, total),
          // A database that recycles one WAL segment must not toggle this.
          isFull: free < Math.min(total / 50, full) * (last?.isFull ? 4 : 1),
        }),
      );
    return found.find(({ isFull }) => isFull) ?? found.slice(0, 1);
  });
}
