/** Makes every stored fleet file state the defaults that have changed since it was planned. Plans are immutable, so this happens on reading. */
import type { Db, PlanRow } from "@bulkhead/db";
import { earlierDefaultsIn, withoutEarlierDefaults } from "@bulkhead/spec";
import { inThread } from "./thread.ts";

export function withStatedDefaults(db: Db): Db {
  /** The plans whose files need nothing, so that each is parsed only once. */
  const complete = new Set<string>();
  async function stated(row: PlanRow): Promise<PlanRow> {
    const { id, intent, report } = row;
    if (!intent || !report.plan || complete.has(id) || earlierDefaultsIn(intent).length === 0) return row;
    const yaml = await inThread("withEarlierDefaults", row.yaml, intent);
    if (yaml === row.yaml) complete.add(id);
    return { ...row, yaml };
  }
  return {
    ...db,
    intent: { ...db.intent, applied: () => db.intent.applied().then((row) => row && stated(row)) },
    plans: {
      get: (id) => db.plans.get(id).then((row) => row && stated(row)),
      async *list(before) {
        for await (const row of db.plans.list(before)) yield await stated(row);
      },
    },
    deployments: {
      ...db.deployments,
      async planIdWithFile(yaml) {
        const stored = withoutEarlierDefaults(yaml);
        const id = await db.deployments.planIdWithFile(yaml);
        return id ?? (stored === yaml ? null : await db.deployments.planIdWithFile(stored));
      },
    },
  };
}
