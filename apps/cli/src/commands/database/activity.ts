/** Shows a database's sessions and costliest statements, and cancels or terminates a session. */

import type { DatabaseTarget } from "@bulkhead/api";
import { escapeControls, shellWord } from "@bulkhead/core/fleet";
import { count, duration, percent, plural } from "@bulkhead/core/format";
import type { CostlyStatement, DatabaseActivity, DatabaseSession, SessionSignal } from "@bulkhead/core/mscs";
import {
  busySessions,
  lockQueueText,
  noStatementsText,
  sessionStateText,
  signalEffects,
  statementTime,
} from "@bulkhead/core/mscs/database-text";
import { Failure } from "../../failure.ts";
import { print, table } from "../../output.ts";
import type { Session } from "../../session.ts";
import { findGroup, idOf } from "./find.ts";
import { confirmLoss } from "./job.ts";

const shownMax = 30;

async function read(session: Session, target: DatabaseTarget): Promise<DatabaseActivity & { node: string }> {
  const { node, activity, error } = await session.api().databases.activity.query(target);
  if (node !== null && activity !== null) return { node, ...activity };
  throw new Failure(`Cannot list the sessions of ${idOf(target)}: ${error}`, { wantsHint: false });
}

export async function showActivity(session: Session, service: string, all: boolean): Promise<void> {
  const target = await findGroup(session, service);
  print(session.json(), await read(session, target), (activity) => activityText(idOf(target), activity, all));
}

/** A client's text must stay in its cell. */
const cell = (text: string | null): string => (text ? escapeControls(text.replaceAll(/\s+/g, " ")) : "–");

/** A role that may not read queries gets no such column. */
function queryTable<Row extends { query: string | null }>(
  head: string[],
  rows: readonly Row[],
  cells: (row: Row) => string[],
): string {
  const hasText = rows.some(({ query }) => query !== null);
  return table(
    hasText ? [...head, "query"] : head,
    rows.map((row) => (hasText ? [...cells(row), cell(row.query)] : cells(row))),
  );
}

const sessionCells = (one: DatabaseSession): string[] => [
  `${one.pid}`,
  cell(one.user),
  cell(one.database),
  cell([one.application, one.address].filter(Boolean).join(" ")),
  sessionStateText(one),
  duration(one.stateS * 1000),
];

const statementCells = ({ share, totalMs, calls, database }: CostlyStatement): string[] => [
  percent(share, 1),
  statementTime(totalMs),
  count(calls),
  statementTime(totalMs / Math.max(calls, 1)),
  cell(database),
];

function activityText(id: string, activity: DatabaseActivity & { node: string }, all: boolean): string {
  const { node, queues, sessions, sessionCount, statements } = activity;
  const busy = busySessions(activity);
  const shown = all ? sessions : busy.slice(0, shownMax);
  const more = shown.length < sessions.length ? " To list all, add --all." : "";
  const blocker = queues.find((queue) => queue.blocker.pid > 0)?.blocker;
  return [
    [
      `${id} has ${plural(sessionCount, "session")} on ${node}, ${count(busy.length)} of them busy.${more}`,
      ...queues.map((queue) => `${lockQueueText(queue)}.`),
      ...(blocker
        ? [
            `If its transaction can be rolled back: bulkhead database terminate ${shellWord(id)} ${shellWord(blocker.pid)}`,
          ]
        : []),
    ].join("\n"),
    ...(shown.length > 0
      ? [queryTable(["process", "user", "database", "client", "state", "for"], shown, sessionCells)]
      : []),
    statements === null
      ? noStatementsText(activity)
      : `The statements that cost most:\n${queryTable(["share", "total", "calls", "each", "database"], statements, statementCells)}`,
  ].join("\n\n");
}

export async function signalSession(
  session: Session,
  service: string,
  { signal, pid, yes }: Pick<SessionSignal, "signal" | "pid"> & { yes: boolean },
): Promise<void> {
  const target = await findGroup(session, service);
  const id = idOf(target);
  const found = (await read(session, target)).sessions.find((one) => one.pid === pid);
  if (!found)
    throw new Failure(
      `${id} has no session ${pid}. To list them, run bulkhead database activity ${shellWord(id)} --all.`,
      { wantsHint: false },
    );
  const { user, database, connectedAt, queryAt, query } = found;
  await confirmLoss(yes, [
    `Process ${pid} of ${cell(user)} in ${cell(database)} is ${sessionStateText(found)}${query ? `: ${cell(query)}` : "."}`,
    signalEffects[signal],
  ]);
  const { databases } = session.api();
  const request = { ...target, pid, connectedAt };
  const done = await (signal === "cancel"
    ? databases.cancel.mutate({ ...request, queryAt })
    : databases.terminate.mutate(request));
  const what = signal === "cancel" ? "Canceled the query of" : "Terminated";
  print(session.json(), done, ({ node }) => `${what} process ${pid} on ${node}.`);
}
