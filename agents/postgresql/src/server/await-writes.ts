/** Handles `mscs.awaitWrites`. Pacemaker would report the same a few hundred milliseconds later, and clients are waiting. */

import { existsSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { type MscsPolicy, postgresResources, resourceId } from "@bulkhead/core/mscs";
import type { CommandResult } from "@bulkhead/protocol";
import { execute, readTextOrEmpty } from "@bulkhead/runtime";
import { layoutsOf, stateDirectoryOf } from "./layout.ts";
import { queryOrNull } from "./psql.ts";

/** One session waits for the promotion, because a process per poll would slow it down. It is short, because its snapshot can delay the replay. */
const promotion = `(SELECT true FROM generate_series(1, 50) WHERE pg_sleep(0.01) IS NOT NULL AND NOT pg_is_in_recovery() LIMIT 1)`;

/** A new primary turns clients away while it rebuilds indexes (sort-order.sh of the resource agent). */
async function isAnyClosed(policy: MscsPolicy, groupName: string): Promise<boolean> {
  const files = postgresResources(policy)
    .filter(({ group }) => group.name === groupName)
    .map(
      ({ resource }) => `${stateDirectoryOf(resourceId(groupName, resource.name, policy.engine))}/admission`,
    );
  return (await Promise.all(files.map((file) => readTextOrEmpty(file)))).some((text) =>
    text.startsWith("closed"),
  );
}

/** With `isRestart`, the server that runs now doesn't count. */
export async function awaitWrites(
  policy: MscsPolicy,
  { group = "", limitMs, isRestart }: Record<string, string>,
): Promise<CommandResult> {
  const endsAt = performance.now() + Math.min(Number(limitMs), 600_000);
  const sinceS = isRestart === "true" ? Date.now() / 1000 : 0;
  const sql = `SELECT to_json(pg_postmaster_start_time() > to_timestamp(${sinceS}) AND ${promotion} IS TRUE)`;
  const layouts = await layoutsOf(policy, group);
  const results = layouts.map(async (layout) => {
    if (layout === null) return false;
    for (; performance.now() < endsAt; await sleep(sinceS > 0 ? 100 : 20))
      if (
        existsSync(`${layout.socketDirectory}/.s.PGSQL.${layout.port}`) &&
        (await queryOrNull(execute, layout, ["postgres", sql])) &&
        !(await isAnyClosed(policy, group))
      )
        return true;
    return false;
  });
  return layouts.length > 0 && (await Promise.all(results)).every(Boolean)
    ? { code: "ok", message: "" }
    : { code: "failed", message: `No PostgreSQL of ${group} accepts writes on this node.` };
}
