/** Collects the planner's statistics, which pg_upgrade leaves out. */
import { availableParallelism } from "node:os";
import type { Execute } from "@bulkhead/runtime";
import { asOwner, withoutTimeouts } from "../backups/programs.ts";
import { type LocalServer, optionsVariable } from "../server/psql.ts";

export async function analyze(run: Execute, server: LocalServer, major: number): Promise<string> {
  await asOwner(run, [
    "env",
    optionsVariable([...withoutTimeouts(major), "default_transaction_read_only=off", "role=none"]),
    `${server.programs}/vacuumdb`,
    "--all",
    "--analyze-in-stages",
    // From version 18, pg_upgrade keeps most of them, and the first stage would replace those with worse ones.
    ...(major >= 18 ? ["--missing-stats-only"] : []),
    `--jobs=${Math.min(availableParallelism(), 4)}`,
    `--host=${server.socketDirectory}`,
    `--port=${server.port}`,
    "--username=postgres",
  ]);
  return "The planner has statistics for every table.";
}
