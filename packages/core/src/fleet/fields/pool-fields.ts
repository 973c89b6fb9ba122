/** How Bulkhead pauses the PgBouncer on a service's machines. See docs/guides/pgbouncer.md. */
import { defaultsTo, type Field, type FieldError, type IntentOf, optional } from "./field.ts";

export const longTransactionChoices = ["wait", "proceed", "give-up"] as const;
export type LongTransactionChoice = (typeof longTransactionChoices)[number];

const usual = { sockets: null, finishS: 2, longTransactions: "wait", maxPauseS: 30 } as const;

const poolFields = [
  {
    name: "sockets",
    title: "Sockets",
    help: "The Unix socket of each PgBouncer process, such as /run/postgresql/.s.PGSQL.6432.",
    kind: "list",
    item: { kind: "path" },
    length: [1, 8],
    values: "1 to 8 paths",
    ...optional,
    empty: "port 6432 in /run/postgresql, /run/pgbouncer or /tmp",
  },
  {
    name: "finishS",
    title: "Time for open transactions",
    help: "How long open transactions get to finish. All other clients wait meanwhile.",
    kind: "number",
    range: [1, 60],
    unit: "s",
    ...defaultsTo(usual.finishS),
  },
  {
    name: "longTransactions",
    title: "Long transactions",
    help: "What happens if one takes longer. wait: the pools resume until it has finished. proceed: it fails. give-up: nothing moves.",
    kind: "choice",
    choices: longTransactionChoices,
    ...defaultsTo(usual.longTransactions),
  },
  {
    name: "maxPauseS",
    title: "Longest pause",
    help: "Each machine resumes its pools after this time, even if the database is not back.",
    kind: "number",
    range: [2, 600],
    unit: "s",
    ...defaultsTo(usual.maxPauseS),
  },
] as const satisfies readonly Field[];

export type PoolSettings = IntentOf<typeof poolFields>;

export const poolSettingsOf = (written: true | PoolSettings): PoolSettings =>
  written === true ? usual : written;

function checkTimes({
  finishS = usual.finishS,
  maxPauseS = usual.maxPauseS,
}: Partial<PoolSettings>): FieldError[] {
  if (finishS < maxPauseS) return [];
  const fix = `Set maxPauseS to more than finishS (${finishS}).`;
  return [{ message: "the pause could be over before the move begins", fix }];
}

export const pgbouncerField = {
  name: "pgbouncer",
  title: "PgBouncer",
  help: "Its machines reach the databases in uses through a local PgBouncer, which is paused during planned work.",
  kind: "either",
  options: [{ kind: "flag" }, { kind: "object", fields: poolFields, check: checkTimes }],
  error: "write true, false, or settings such as { longTransactions: proceed }",
  values: "`true`, `false`, or settings",
  ...defaultsTo(false),
  isCompiled: true,
  codec: {
    read: (written: boolean | PoolSettings): true | PoolSettings | undefined => written || undefined,
    write: (value: true | PoolSettings | undefined): boolean | PoolSettings => value ?? false,
  },
} as const satisfies Field;
