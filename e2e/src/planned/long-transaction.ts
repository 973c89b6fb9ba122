/** A transaction through PgBouncer that a pause cannot outwait. */
import { expect, onTestFinished } from "vitest";
import { owner } from "../fleet.ts";
import { sh, sql } from "../replicated/pair.ts";
import { inNode } from "../system.ts";
import { pooled } from "./clients.ts";

export const soon = { timeout: 60_000, interval: 100 };

/** It stays open until the test ends, or until `finish`, which resolves with the exit code of psql. */
export async function longTransaction(
  host: string,
  primary?: string,
): Promise<{ finish(): Promise<number | null> }> {
  await sh(host, "rm -f /tmp/commit");
  const script = "BEGIN; SELECT 1;\n\\! until [ -e /tmp/commit ]; do sleep 0.2; done\nCOMMIT;";
  const run = inNode(host, ["psql", "-v", "ON_ERROR_STOP=1", `${pooled} application_name=report`], script);
  const finish = () => sh(host, "touch /tmp/commit").then(async () => (await run).code);
  onTestFinished(async () => void (await finish()));
  const state =
    "SELECT count(*) FROM pg_stat_activity WHERE state = 'idle in transaction' AND application_name = 'report'";
  await expect.poll(async () => sql(primary ?? (await owner()) ?? "", state), soon).toBe("1");
  return { finish };
}
