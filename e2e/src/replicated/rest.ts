/** The rest of a replicated pair's checks (docs/internals/decisions/0025). */
import { inNode, until } from "../system.ts";

const rest = "/run/resource-agents/bulkhead-sql.db.rest";
const isConfirmed = ["test", "-s", rest, "-a", "/run/bulkhead/unchanged-sql.db", "-nt", rest];

/** The next change must then be noticed by a check that is resting. */
export async function waitForRest(): Promise<void> {
  for (const node of ["db-1", "db-2"])
    await until(
      `the checks on ${node} to rest`,
      async () => (await inNode(node, isConfirmed)).code === 0 || null,
    );
}
