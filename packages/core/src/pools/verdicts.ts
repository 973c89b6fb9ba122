/** Judges what the machines report about their pools. */
import { formatList, groupBy, type LongTransactionChoice, withPeriod } from "../fleet/index.ts";
import { duration } from "../format/format.ts";
import type { PoolReport } from "./messages.ts";
import type { Pooler } from "./poolers.ts";

/** `error` is a clause. */
export type PoolAnswer = { pooler: Pooler } & (
  | { report: PoolReport; error?: never }
  | { report?: never; error: string }
);

/** The answer for those who may see only the pair: without the name of another cluster's machine, and without the text that it sent. */
export function withoutForeignNames(answer: PoolAnswer, pair: string): PoolAnswer {
  const { pooler, report } = answer;
  if (pooler.cluster === pair) return answer;
  const unnamed = { ...pooler, node: "application hosts" };
  if (!report) return { pooler: unnamed, error: "PgBouncer or its agent did not respond as expected" };
  const databases = report.databases.map(({ state }) => ({ name: "a database", state }));
  const transactions = report.transactions?.map(() => ({ backend: "", text: "" }));
  return { pooler: unnamed, report: { ...report, databases, ...(transactions && { transactions }) } };
}

export function canPause({ report }: PoolAnswer): boolean {
  return report?.databases.some(({ state }) => state === "pausable") ?? false;
}

interface PoolDefect {
  code: "no-answer" | "no-database" | "session-mode" | "held" | "wait-limit" | "minimum" | "other-processes";
  /** A clause. */
  cause: string;
  fix: string;
}

/** Why a pause would not protect all clients of this process. */
export function poolDefects({ pooler: { addresses, settings }, report, error }: PoolAnswer): PoolDefect[] {
  if (!report)
    return [
      {
        code: "no-answer",
        cause: error,
        fix: "Start PgBouncer and a current agent. If its socket is elsewhere, set pgbouncer.sockets.",
      },
    ];
  const { databases, waitLimitMs } = report;
  const named = (wanted: string): string =>
    formatList([...new Set(databases.filter(({ state }) => state === wanted).map(({ name }) => name))]);
  const checks: [isFound: unknown, code: PoolDefect["code"], cause: string, fix: string][] = [
    [
      databases.length === 0 && !report.hasWildcard,
      "no-database",
      `PgBouncer has no database on ${addresses.join(" or ")}`,
      "Use the group's address as the database's host in pgbouncer.ini.",
    ],
    [
      named("session-mode"),
      "session-mode",
      `PgBouncer pools ${named("session-mode")} in session mode`,
      "Set pool_mode = transaction, also for its users.",
    ],
    [
      named("held"),
      "held",
      `PgBouncer has already paused ${named("held")}`,
      "Unless that is intended, run RESUME in its admin console.",
    ],
    [
      waitLimitMs > 0 && waitLimitMs < settings.maxPauseS * 1000,
      "wait-limit",
      `PgBouncer drops waiting clients after ${duration(waitLimitMs)}`,
      `Raise query_wait_timeout and query_timeout to at least ${settings.maxPauseS}, or lower pgbouncer.maxPauseS.`,
    ],
    [
      (report.processes ?? 1) > (settings.sockets?.length ?? 1),
      "other-processes",
      `${report.processes} PgBouncer processes share the port, and Bulkhead doesn't know them all`,
      "List the socket of each process in pgbouncer.sockets.",
    ],
    // It logs in during the pause, closes that connection itself, and counts the login as failed.
    [
      report.hasMinimum,
      "minimum",
      "PgBouncer rejects the first queries after a pause if it keeps a minimum pool",
      "Set min_pool_size = 0, also for its databases.",
    ],
  ];
  return checks.flatMap(([isFound, code, cause, fix]) => (isFound ? { code, cause, fix } : []));
}

const nodesOf = (answers: readonly Pick<PoolAnswer, "pooler">[]): string =>
  formatList([...new Set(answers.map(({ pooler }) => pooler.node))]);

/** One sentence per cause. */
export function unpausedNotes(answers: readonly PoolAnswer[]): string[] {
  const defects = answers.flatMap((answer) =>
    poolDefects(answer)
      .filter(({ code }) => code !== "wait-limit")
      .map(({ code, cause }) => ({ ...answer, code, cause })),
  );
  return [...groupBy(defects, ({ cause }) => cause)].map(([cause, list]) =>
    withPeriod(
      `${list[0]?.code === "minimum" ? "Queries can fail" : "Not paused"} on ${nodesOf(list)}: ${cause}`,
    ),
  );
}

/** Null if every transaction has finished. Otherwise the most careful of the affected services decides, unless the admin has. */
export function longTransactions(
  answers: readonly PoolAnswer[],
  chosen: LongTransactionChoice | undefined,
): { choice: LongTransactionChoice; text: string } | null {
  const open = answers.flatMap(({ pooler, report }) =>
    (report?.transactions ?? []).map(({ text }) => ({ ...pooler, text })),
  );
  if (open.length === 0) return null;
  const careful = (["give-up", "wait"] as const).find((choice) =>
    open.some(({ settings }) => settings.longTransactions === choice),
  );
  const names = [...new Set(open.map(({ node, text }) => `on ${node}${text && `, ${text}`}`))].slice(0, 3);
  return {
    choice: chosen ?? careful ?? "proceed",
    text: `${open.length === 1 ? "a long transaction" : `${open.length} long transactions`} (${names.join("; ")})`,
  };
}

export function resumedNotes(answers: readonly PoolAnswer[]): string[] {
  const paused = answers.filter(({ report }) => report?.pause);
  const expired = paused.filter(({ report }) => report?.pause?.isExpired);
  const silent = answers.filter(({ report }) => !report);
  const longestMs = Math.max(...paused.map(({ report }) => report?.pause?.ms ?? 0));
  return [
    paused.length > 0 && `PgBouncer was paused for ${(longestMs / 1000).toFixed(1)} s on ${nodesOf(paused)}.`,
    expired.length > 0 && `The pause reached maxPauseS on ${nodesOf(expired)}, so queries may have failed.`,
    silent.length > 0 &&
      `${nodesOf(silent)} did not confirm the end of the pause, which lasts at most maxPauseS.`,
  ].filter((note) => note !== false);
}
