/** Keeps a migration from starting beside one that has outlasted its job. */
import type { Refusal } from "@bulkhead/core/fleet";
import { refuseNextMigration } from "@bulkhead/core/releases";
import type { Db, JobRow } from "@bulkhead/db";
import type { NewRunOptions } from "../patching/new-run.ts";
import { ScriptCall } from "./script-calls.ts";
import { migrationDataOf, migrationStep } from "./stored-release.ts";

const pageSize = 10;

/** Only the last attempt counts, because it passed this check itself. Its node is asked even in maintenance, or outside the cluster. */
export async function refuseMigration(options: NewRunOptions, cluster: string): Promise<Refusal | null> {
  const row = await lastAttempt(options.db, cluster);
  if (!row) return null;
  const step = migrationStep(row);
  const { node = "", machineId, hasEnded } = migrationDataOf(row);
  if (hasEnded || step.state === "done") return null;
  // An admin has revoked or replaced the machine, which can then never answer.
  const enrolled = options.fleetCache.node(node);
  if (!enrolled || (machineId !== undefined && machineId !== enrolled.machineId)) return null;
  return refuseNextMigration(node, await new ScriptCall(options, step, node).read());
}

async function lastAttempt(db: Pick<Db, "jobs">, cluster: string): Promise<JobRow | undefined> {
  for (let before: string | null = null; ;) {
    const rows: JobRow[] = await db.jobs.list({ kind: "release", subject: cluster, limit: pageSize, before });
    const found = rows.find((row) => migrationDataOf(row).node !== undefined);
    if (found || rows.length < pageSize) return found;
    before = rows.at(-1)?.id ?? null;
  }
}
