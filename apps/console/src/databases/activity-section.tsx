/** Answers "why is it slow?": who blocks whom, the busy sessions, and the statements that cost most. */
import type { DatabaseTarget } from "@bulkhead/api";
import { escapeControls } from "@bulkhead/core/fleet";
import { count, duration, percent, plural } from "@bulkhead/core/format";
import type { CostlyStatement, DatabaseActivity, DatabaseSession } from "@bulkhead/core/mscs";
import {
  busySessions,
  lockQueueText,
  noStatementsText,
  sessionStateText,
  statementTime,
} from "@bulkhead/core/mscs/database-text";
import { Button } from "@bulkhead/ui/button.tsx";
import { type Column, DataTable } from "@bulkhead/ui/data-table.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { LoadingSkeleton, Section } from "@bulkhead/ui/page.tsx";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { ActionButton } from "../actions/action-button.tsx";
import { ErrorNotice } from "../api/error-notice.tsx";
import { useTRPC } from "../api/trpc.ts";
import { type ChosenSignal, SignalDialog } from "./signal-dialog.tsx";

const refreshMs = 5_000;
const shownMax = 20;

/** The section loads after the page, so the browser doesn't find a fix's anchor. */
function scrollIfLinked(element: HTMLElement | null): void {
  if (location.hash === "#activity") element?.scrollIntoView();
}

export function ActivitySection({ target }: { target: DatabaseTarget }): ReactNode {
  const { data, error, isPending } = useQuery(
    useTRPC().databases.activity.queryOptions(target, { refetchInterval: refreshMs }),
  );
  const [chosen, setChosen] = useState<ChosenSignal | null>(null);
  return (
    <div id="activity" ref={isPending ? undefined : scrollIfLinked} className="min-w-0 scroll-mt-16">
      <Section title="Activity">
        <div className="grid grid-cols-1 gap-4">
          <ErrorNotice error={error} />
          {isPending ? <LoadingSkeleton /> : null}
          {data?.error ? (
            <p className="text-muted wrap-anywhere">Cannot list the sessions: {data.error}</p>
          ) : null}
          {data?.activity ? <Activity activity={data.activity} onChoose={setChosen} /> : null}
        </div>
      </Section>
      {chosen ? <SignalDialog {...chosen} target={target} onClose={() => setChosen(null)} /> : null}
    </div>
  );
}

/** A role that may not read queries gets no such column. */
function queryColumn<Row extends { query: string | null }>(rows: readonly Row[]): Column<Row>[] {
  const cell = ({ query }: Row): ReactNode => (
    <code title={query ?? ""} className="line-clamp-3 min-w-40 font-mono text-dense wrap-anywhere">
      {escapeControls(query ?? "", "\n\r\t")}
    </code>
  );
  return rows.some(({ query }) => query !== null)
    ? [{ header: "Query", value: ({ query }) => query, cell }]
    : [];
}

const statementColumns: Column<CostlyStatement>[] = [
  {
    header: "Share",
    align: "right",
    className: "whitespace-nowrap",
    value: ({ share }) => share,
    cell: ({ share }) => percent(share, 1),
  },
  {
    header: "Total",
    align: "right",
    className: "whitespace-nowrap",
    value: ({ totalMs }) => totalMs,
    cell: ({ totalMs }) => statementTime(totalMs),
  },
  { header: "Calls", align: "right", value: ({ calls }) => calls, cell: ({ calls }) => count(calls) },
  {
    header: "Each",
    align: "right",
    className: "whitespace-nowrap",
    cell: ({ totalMs, calls }) => statementTime(totalMs / Math.max(calls, 1)),
  },
  { header: "Database", className: "wrap-anywhere", value: ({ database }) => database },
];

interface ActivityProps {
  activity: DatabaseActivity;
  onChoose: (chosen: ChosenSignal) => void;
}

function Activity({ activity, onChoose }: ActivityProps): ReactNode {
  const { queues, sessions, sessionCount, statements } = activity;
  const [showsAll, setShowsAll] = useState(false);
  const busy = busySessions(activity);
  const shown = showsAll ? sessions : busy.slice(0, shownMax);
  const buttons = (session: DatabaseSession): ReactNode => (
    <div className="flex flex-wrap justify-end gap-2">
      {session.state === "running" ? (
        <ActionButton
          needs="operate"
          size="sm"
          aria-label={`Cancel the query of ${session.pid}`}
          onClick={() => onChoose({ signal: "cancel", session })}
        >
          Cancel
        </ActionButton>
      ) : null}
      <ActionButton
        needs="operate"
        size="sm"
        aria-label={`Terminate ${session.pid}`}
        onClick={() => onChoose({ signal: "terminate", session })}
      >
        Terminate
      </ActionButton>
    </div>
  );
  const columns: Column<DatabaseSession>[] = [
    { header: "Process", className: "font-medium", value: ({ pid }) => pid, cell: ({ pid }) => pid },
    { header: "User", value: ({ user }) => user },
    { header: "Database", value: ({ database }) => database },
    {
      header: "Client",
      value: ({ application, address }) => [application, address].filter(Boolean).join(" "),
    },
    { header: "State", value: sessionStateText },
    {
      header: "For",
      align: "right",
      className: "whitespace-nowrap",
      value: ({ stateS }) => stateS,
      cell: ({ stateS }) => duration(stateS * 1000),
    },
    ...queryColumn(sessions),
    { header: "Actions", align: "right", cell: buttons },
  ];
  return (
    <>
      {queues.slice(0, 3).map((queue) => (
        <Notice
          key={`${queue.blocker.pid} ${queue.blocker.preparedAs}`}
          role="warn"
          title={`${lockQueueText(queue)}.`}
        />
      ))}
      <div className="flex flex-wrap items-center gap-3">
        <p className="text-muted">
          {plural(sessionCount, "session")}, {count(busy.length)} busy
        </p>
        {showsAll || shown.length < sessions.length ? (
          <Button size="sm" onClick={() => setShowsAll(!showsAll)}>
            {showsAll ? "Show only busy sessions" : "Show all sessions"}
          </Button>
        ) : null}
      </div>
      {shown.length > 0 ? (
        <DataTable
          label="Sessions"
          columns={columns}
          rows={shown}
          rowKey={({ pid, connectedAt }) => `${pid} ${connectedAt}`}
          {...(showsAll && { searchPlaceholder: "User, database or query" })}
        />
      ) : null}
      {statements === null ? (
        <p className="text-muted wrap-anywhere">{noStatementsText(activity)}</p>
      ) : (
        <>
          <h3 className="font-medium">Statements that cost most</h3>
          <DataTable
            label="Statements that cost most"
            columns={[...statementColumns, ...queryColumn(statements)]}
            rows={statements}
            rowKey={(one) => `${statements.indexOf(one)}`}
            empty="No statement has run since the statistics were reset."
          />
        </>
      )}
    </>
  );
}
