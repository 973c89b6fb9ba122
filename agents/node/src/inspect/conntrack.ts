/** Reads how full the kernel's connection tracking table is. */
import { existsSync, readFileSync } from "node:fs";
import type { ReportValue } from "@bulkhead/core/doctor";
import { textOf } from "../base/system-files.ts";

export function conntrackTable(proc: string): ReportValue<"conntrack"> {
  const prefix = `${proc}/sys/net/netfilter/nf_conntrack`;
  if (!existsSync(`${prefix}_count`)) return null;
  const read = (name: string): number => Number(readFileSync(`${prefix}_${name}`, "utf8"));
  // One row per CPU, in hex. Some kernels lack the file. Its `drop` column also counts harmless races.
  const [head = [], ...rows] = textOf(`${proc}/net/stat/nf_conntrack`)
    .trim()
    .split("\n")
    .map((line) => line.split(/\s+/));
  const evicted = rows.reduce(
    (sum, row) => sum + Number.parseInt(row[head.indexOf("early_drop")] ?? "0", 16),
    0,
  );
  return { entries: read("count"), max: read("max"), evicted };
}
