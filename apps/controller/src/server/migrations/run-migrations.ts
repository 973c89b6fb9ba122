/**
 * One-way migrations of stored data that need the controller's code. Those that SQL can do are in `prisma/migrations`.
 *
 * They run when a controller becomes active, before its features read their state. Only one controller holds the database, so a standby
 * never runs them at the same time. A setting marks each finished migration. It is part of every backup, so a restored older database is
 * migrated again. A crash can come between a migration and its mark, so each must be safe to repeat.
 */
import { withStepEvents } from "@bulkhead/core/stored";
import type { Base } from "../../base/feature.ts";
import type { Failing } from "../../base/outbound/retrying-sender.ts";
import { deliveriesSetting } from "../../features/notifications/deliveries.ts";
import { importAgentUpdate, importKeyRotations, importRollouts } from "./unfinished-jobs.ts";

/** Never rename one: its name is in its mark. */
const migrations: Record<string, (base: Base) => Promise<void>> = {
  rollouts: importRollouts,
  "key rotations": importKeyRotations,
  "agent update": importAgentUpdate,
  failovers: addFailoverEvents,
  "contact tests": importContactTests,
};

/** A migration that fails becomes a problem, and runs again at the next start. */
export async function runMigrations(base: Base): Promise<void> {
  const { db, failures } = base;
  for (const [name, migrate] of Object.entries(migrations)) {
    const mark = `migrated ${name}`;
    if ((await db.settings.get(mark)) === "true") continue;
    const migrating = migrate(base).then(() => db.notes.set(mark, "true"));
    await failures.load(`the ${name} of an earlier version`, migrating);
  }
}

/** Up to version 0.4, the steps of a failover had only a sentence. */
async function addFailoverEvents({ db }: Base): Promise<void> {
  for (const { pair, record } of await db.mscs.failoversWithoutEvents())
    await db.mscs.noteFailover(pair, withStepEvents(record));
}

/** Up to version 0.6, only the audit log had the result of a contact point's test. */
async function importContactTests({ db }: Base): Promise<void> {
  const results: [string, Failing | null][] = [];
  for (const { name } of await db.contacts.list()) {
    const events = await db.audit.list({ object: name, action: "alerts", limit: 50 });
    const last = events.find(
      ({ object, outcome }) => object.kind === "contact" && object.name === name && outcome !== "refused",
    );
    if (last?.action !== "alerts.test-contact") continue;
    results.push([
      name,
      last.outcome === "done" ? null : { since: last.at, why: String(last.detail["answer"]) },
    ]);
  }
  await db.notes.set(deliveriesSetting, JSON.stringify(results));
}
