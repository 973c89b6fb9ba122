/** Judges what the machines report about their pools. */
import { formatList, type LongTransactionChoice, withPeriod } from "../fleet/index.ts";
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
  return {
    pooler: unnamed,
    report: { ...report, databases, sharedServers: [], ...(transactions && { transactions }) },
  };
}

export function canPause({ report }: PoolAnswer): boolean {
  return report?.databases.some(({ state }) => state === "pausable") ?? false;
}

/** A pause would wait until every client has disconnected, so these clients reconnect instead. */
export function isSessionMode({ report }: PoolAnswer): boolean {
  const states = report?.databases.map(({ state }) => state) ?? [];
  return states.length > 0 && states.every((state) => state === "session-mode");
}

const namesIn = ({ report }: PoolAnswer, wanted: PoolReport["databases"][number]["state"]): string[] => [
  ...new Set(report?.databases.filter(({ state }) => state === wanted).map(({ name }) => name)),
];

interface PoolDefect {
  code: "no-answer" | "no-database" | "session-mode" | "held" | "wait-limit" | "minimum" | "other-processes";
  /** A clause. */
  cause: string;
  fix: string;
}

/** Why a pause would not protect all clients of this process. Session mode is a valid choice, unless its `peers` have chosen otherwise. */
export function poolDefects(answer: PoolAnswer, peers: readonly PoolAnswer[] = []): PoolDefect[] {
  const {
    pooler: { cluster, addresses, settings },
    report,
    error,
  } = answer;
  if (!report)
    return [
      {
        code: "no-answer",
        cause: error,
        fix: "Start PgBouncer and a current agent. If its socket is elsewhere, set pgbouncer.sockets.",
      },
    ];
  const { databases, waitLimitMs } = report;
  const held = formatList(namesIn(answer, "held"));
  const pausedElsewhere = peers
    .filter(({ pooler }) => pooler.cluster === cluster)
    .flatMap((peer) => namesIn(peer, "pausable"))
    .filter((name) => !namesIn(answer, "pausable").includes(name));
  const odd = formatList(namesIn(answer, "session-mode").filter((name) => pausedElsewhere.includes(name)));
  const checks: [isFound: unknown, code: PoolDefect["code"], cause: string, fix: string][] = [
    [
      databases.length === 0 && !report.hasWildcard,
      "no-database",
      `PgBouncer has no database on ${addresses.join(" or ")}`,
      "Use the group's address as the database's host in pgbouncer.ini.",
    ],
    [
      odd,
      "session-mode",
      `PgBouncer pools ${odd} in session mode, unlike on other machines`,
      "Use the same pool_mode on all machines. Choose transaction only if the application needs no session state, such as advisory locks, SET or LISTEN.",
    ],
    [
      held,
      "held",
      `PgBouncer has already paused ${held}`,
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
  return checks
    .filter(([isFound, code]) => isFound && (code === "session-mode" || !isSessionMode(answer)))
    .map(([, code, cause, fix]) => ({ code, cause, fix }));
}

const nodesOf = (answers: readonly Pick<PoolAnswer, "pooler">[]): string =>
  formatList([...new Set(answers.map(({ pooler }) => pooler.node))]);

/** One sentence per cause. */
export function unpausedNotes(answers: readonly PoolAnswer[]): string[] {
  const defects = answers.flatMap((answer) =>
    poolDefects(answer, answers)
      .filter(({ code }) => code !== "wait-limit")
      .map(({ code, cause }) => ({ ...answer, code, cause })),
  );
  return [...Map.groupBy(defects, ({ cause }) => cause)].map(([cause, list]) =>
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
