/** Finds the PgBouncer processes whose clients a pause would not protect, and signs that transaction pooling breaks an application. */
import { defineMessages, formatList } from "../fleet/index.ts";
import { plural } from "../format/format.ts";
import type { DatabaseAnswer } from "../mscs/index.ts";
import { canPause, type PoolAnswer, poolDefects } from "../pools/index.ts";
import type { Place } from "../problems/index.ts";
import { createRisk } from "./create.ts";
import type { Risk } from "./risk.ts";

/** A primary's report, with the addresses of its group. */
export type ServerSessions = DatabaseAnswer<"sessionState"> & { addresses: readonly string[] };

type SessionState = ServerSessions["connections"][number]["state"];
type Sign = { node: string; database: string; state: SessionState };

const signs: Record<SessionState, { use: string; evidence: string }> = {
  "advisory-lock": { use: "advisory locks", evidence: "an advisory lock outside a transaction" },
  setting: { use: "SET", evidence: "SET as the last statement" },
  listen: { use: "LISTEN", evidence: "LISTEN as the last statement" },
  "temporary-table": { use: "temporary tables", evidence: "CREATE TEMPORARY TABLE as the last statement" },
  "prepared-statement": { use: "PREPARE", evidence: "PREPARE as the last statement" },
};

const sessionModeFix =
  "set pool_mode = session, or connect without PgBouncer. A move then costs one reconnect.";

const say = defineMessages({
  "not-pausable": ({ pooler: { node, socket } }: PoolAnswer, cause: string, fix: string) => ({
    message: `Queries from ${node} can fail when their database moves: ${cause}.`,
    evidence: [`The fleet file sets pgbouncer${socket ? `, with the socket ${socket}` : ""}.`],
    fix,
  }),
  "transaction-mode": (nodes: string[]) => ({
    message: `PgBouncer on ${formatList(nodes)} pools by transaction, which is safe only if the application keeps no state in its sessions.`,
    evidence: [
      "Transaction pooling breaks session advisory locks, SET (also of search_path), LISTEN, temporary tables and PREPARE.",
      "Before PgBouncer 1.21, or with max_prepared_statements = 0, it also breaks a driver's prepared statements.",
    ],
    fix: `If the application's manual allows transaction pooling, accept this risk. Otherwise ${sessionModeFix}`,
  }),
  "session-state": (database: string, found: Sign[]) => ({
    message: `Queries to ${database} can hang or fail: the application uses ${formatList([...new Set(found.map(({ state }) => signs[state].use))])}, which PgBouncer's transaction pooling breaks.`,
    evidence: [...Map.groupBy(found, ({ node, state }) => `${node} ${state}`).values()].flatMap(
      ([first, ...more]) =>
        first
          ? `${first.node}: ${plural(more.length + 1, "idle server connection")} with ${signs[first.state].evidence}.`
          : [],
    ),
    fix: `For ${database}, ${sessionModeFix} Restart PgBouncer to release what its connections hold.`,
  }),
});

/** `answers` are from all machines of one cluster or pair. */
export function poolRisks(
  place: Place,
  answers: readonly PoolAnswer[],
  servers: readonly ServerSessions[],
): Risk[] {
  const defects = answers.flatMap((answer) => {
    const { node, socket } = answer.pooler;
    return poolDefects(answer, answers).map(({ code, cause, fix }) => {
      const text = say("not-pausable", answer, cause, fix);
      return createRisk("pool-not-pausable", { place, node, key: code + (socket ?? "") }, text);
    });
  });
  const found = answers.flatMap((answer) => signsOf(answer, servers));
  const broken = [...Map.groupBy(found, ({ database }) => database)].map(([database, own]) =>
    createRisk("pool-session-state", { place, key: database }, say("session-state", database, own)),
  );
  const pooling = [...new Set(answers.filter(canPause).map(({ pooler }) => pooler.node))];
  if (pooling.length === 0 || broken.length > 0) return [...defects, ...broken];
  return [...defects, createRisk("transaction-pooling", { place }, say("transaction-mode", pooling))];
}

function signsOf({ pooler: { node }, report }: PoolAnswer, servers: readonly ServerSessions[]): Sign[] {
  return (report?.sharedServers ?? []).flatMap(({ database, address, pid }) =>
    servers
      .filter(({ addresses }) => addresses.includes(address))
      .flatMap(({ connections }) => connections.filter((one) => one.pid === pid))
      .map(({ state }) => ({ node, database, state })),
  );
}
