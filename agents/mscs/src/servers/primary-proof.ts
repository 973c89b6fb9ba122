/** Reads when the check of a replicated primary has last logged in and reported (ocf/replicated/rest.sh). */
import { readFileSync } from "node:fs";
import { uptime } from "node:os";

/** Infinite if it never has. The file is in memory, so this never waits. */
export function proofAgeMs(id: string): number {
  try {
    const hundredths = Number.parseInt(
      readFileSync(`/run/resource-agents/bulkhead-${id}.d/proof`, "utf8"),
      10,
    );
    return uptime() * 1_000 - (hundredths || 0) * 10;
  } catch {
    return Number.POSITIVE_INFINITY;
  }
}
