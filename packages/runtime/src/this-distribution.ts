/** The distribution of this machine, read once. */
import { readFileSync } from "node:fs";
import { type Distribution, distributionOf } from "@bulkhead/core/fleet";

let known: Distribution | null = null;

export function thisDistribution(): Distribution {
  known ??= distributionOf(osRelease());
  return known;
}

function osRelease(): string {
  try {
    return readFileSync("/etc/os-release", "utf8");
  } catch {
    return "";
  }
}
