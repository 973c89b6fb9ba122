/** Pauses PgBouncer's databases, and confirms that each is paused. */
import { setTimeout as sleep } from "node:timers/promises";
import { formatList } from "@bulkhead/core/fleet";
import { type ConsoleQuery, ConsoleTimeout, quoteName, withConsole } from "@bulkhead/net/pgbouncer-console";
import { readTransactions } from "./read-pools.ts";

/**
 * Returns the databases whose PAUSE has not answered in time. It answers when the last transaction has finished, so each needs a connection
 * of its own. The database stays paused if that closes first.
 */
export async function pauseDatabases(
  socket: string,
  names: readonly string[],
  finishMs: number,
): Promise<string[]> {
  const pauses: Promise<unknown>[] = [];
  const unsent = new Set(names);
  const endsAt = performance.now() + finishMs;
  for (const name of names) {
    const admitted = Promise.withResolvers<unknown>();
    const pause = withConsole(socket, Math.max(1, Math.ceil(endsAt - performance.now())), async (query) => {
      admitted.resolve(null);
      await awaitLogins(query, name);
      unsent.delete(name);
      await query(`PAUSE ${quoteName(name)}`);
    });
    pauses.push(pause);
    // A Unix socket refuses connections beyond its backlog.
    await Promise.race([admitted.promise, pause.catch(() => undefined)]);
  }
  const results = await Promise.allSettled(pauses);
  for (const result of results)
    if (result.status === "rejected" && !(result.reason instanceof ConsoleTimeout)) throw result.reason;
  if (unsent.size > 0) throw notPaused([...unsent]);
  return names.filter((_, index) => results[index]?.status === "rejected");
}

const notPaused = (names: string[]): Error =>
  new Error(`PgBouncer did not pause ${formatList(names.slice(0, 3))} in time`);

/** The transactions that hold up these databases. Throws if PgBouncer shows one as running. It doesn't list an idle database of a wildcard entry. */
export async function explainWait(
  query: ConsoleQuery,
  names: readonly string[],
): ReturnType<typeof readTransactions> {
  const rows = await query("SHOW DATABASES");
  const unpaused = names.filter((name) => rows.some((row) => row["name"] === name && !row["paused"]));
  if (unpaused.length > 0) throw notPaused(unpaused);
  return readTransactions(query, names);
}

/** PgBouncer counts a login that PAUSE interrupts as failed, and would reject the first queries after RESUME. */
async function awaitLogins(query: ConsoleQuery, name: string): Promise<void> {
  const isLoggingIn = async (): Promise<boolean> =>
    (await query("SHOW POOLS")).some((pool) => pool["database"] === name && pool["sv_login"]);
  for (const endsAt = performance.now() + 500; performance.now() < endsAt && (await isLoggingIn());)
    await sleep(5);
}
