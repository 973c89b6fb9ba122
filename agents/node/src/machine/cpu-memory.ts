/** Reads CPU time and memory. In a container, /proc describes the host, so the container's cgroup is read instead. */
import { join } from "node:path";
import type { UsageReport } from "@bulkhead/protocol";
import { textOf } from "../base/system-files.ts";

export interface CpuTime {
  /** Summed over all cores, since an arbitrary start. */
  busyMs: number;
  cores: number;
}

const msPerTick = 10;

/** Empty outside a container. Only the host's root cgroup has no type. */
function containerFile(root: string, name: string): string {
  const read = (file: string): string => textOf(join(root, "sys/fs/cgroup", file));
  return read("cgroup.type") === "" ? "" : read(name);
}

function field(text: string, name: string): number | null {
  const value = new RegExp(`^${name}:? +(\\d+)`, "m").exec(text)?.[1];
  return value === undefined ? null : Number(value);
}

export function readCpuTime(root: string): CpuTime {
  const stat = textOf(join(root, "proc/stat"));
  const cores = stat.match(/^cpu\d/gm)?.length ?? 1;
  const usedUs = field(containerFile(root, "cpu.stat"), "usage_usec");
  if (usedUs !== null) {
    const [quota = 0, period = 0] = containerFile(root, "cpu.max").split(" ").map(Number);
    return { busyMs: usedUs / 1000, cores: Math.min(cores, quota / period || cores) };
  }
  const ticks = (/^cpu +(.*)/.exec(stat)?.[1] ?? "").split(" ").map(Number);
  // Idle time and I/O wait are left out. Stolen time counts, because services cannot use it.
  const [user = 0, nice = 0, system = 0, , , irq = 0, softirq = 0, steal = 0] = ticks;
  return { busyMs: (user + nice + system + irq + softirq + steal) * msPerTick, cores };
}

/** Cache that the kernel can reclaim counts as free, as in `free`. */
export function readMemory(root: string): UsageReport["memory"] {
  const meminfo = textOf(join(root, "proc/meminfo"));
  const total = (field(meminfo, "MemTotal") ?? 0) * 1024;
  const current = containerFile(root, "memory.current");
  if (current === "")
    return { usedBytes: total - (field(meminfo, "MemAvailable") ?? 0) * 1024, totalBytes: total };
  const stat = containerFile(root, "memory.stat");
  const cache = (field(stat, "active_file") ?? 0) + (field(stat, "inactive_file") ?? 0);
  const limit = Number(containerFile(root, "memory.max")) || total;
  return { usedBytes: Math.max(0, Number(current) - cache), totalBytes: Math.min(total, limit) };
}
