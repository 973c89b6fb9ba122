/** Runs a query on the hosts and shows their output verbatim, as `wlbs display` would print it there. */
import { Button } from "@bulkhead/ui/button.tsx";
import { CopyBlock } from "@bulkhead/ui/copy.tsx";
import { Dialog } from "@bulkhead/ui/dialog.tsx";
import { LoadingSkeleton } from "@bulkhead/ui/page.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import { useQuery } from "@tanstack/react-query";
import { EquivalentCommand } from "../../actions/equivalent-command.tsx";
import { ErrorNotice } from "../../api/error-notice.tsx";
import { type Outputs, useTRPC } from "../../api/trpc.ts";
import { wlbsCommandLine } from "../../states/cli.ts";
import { MacsDialog } from "./macs-dialog.tsx";
import type { HostsQuery, Query } from "./queries.ts";

/** @param query Null closes the dialog. */
export function QueryDialog({ query, onClose }: { query: Query | null; onClose: () => void }) {
  if (query?.kind === "macs") return <MacsDialog address={query.address} onClose={onClose} />;
  return (
    <Dialog
      open={query !== null}
      onClose={onClose}
      title={query?.title ?? ""}
      lead={query?.lead ?? ""}
      width="lg"
    >
      {query ? <Body key={query.title} query={query} onClose={onClose} /> : null}
    </Dialog>
  );
}

/** Queries when the dialog opens and on Refresh. It never refetches automatically. */
function Body({ query, onClose }: { query: HostsQuery; onClose: () => void }) {
  const trpc = useTRPC();
  const result = useQuery(
    trpc.wlbs.ask.queryOptions(query.order, {
      gcTime: 0,
      staleTime: 0,
      refetchOnWindowFocus: false,
      refetchOnReconnect: false,
    }),
  );
  return (
    <div className="grid grid-cols-[minmax(0,1fr)] gap-4">
      {result.isPending ? <LoadingSkeleton label="Querying" /> : null}
      <ErrorNotice error={result.error} />
      {result.data?.map((answer) => (
        <HostOutput key={answer.node} answer={answer} isAlone={query.order.host !== null} />
      ))}
      <EquivalentCommand line={wlbsCommandLine(query.order)} />
      <div className="flex flex-wrap items-center justify-end gap-2">
        {result.data ? (
          <p className="mr-auto text-dense text-muted">
            Updated <TimeAgo at={result.dataUpdatedAt} />
          </p>
        ) : null}
        <Button disabled={result.isFetching} onClick={() => void result.refetch()}>
          {result.isFetching ? "Querying" : "Refresh"}
        </Button>
        <Button variant="primary" onClick={onClose}>
          Close
        </Button>
      </div>
    </div>
  );
}

type HostResult = Outputs["wlbs"]["ask"][number];

function HostOutput({ answer, isAlone }: { answer: HostResult; isAlone: boolean }) {
  const { node, code, status, message } = answer;
  return (
    <section aria-label={`Response from ${node}`} className="grid grid-cols-[minmax(0,1fr)] gap-1">
      {isAlone ? null : <h3 className="text-dense font-semibold">{node}</h3>}
      {code === "ok" ? (
        <CopyBlock label={`Response from ${node}`} text={message.trimEnd()} />
      ) : (
        <p className="text-dense">
          <State role="bad" word={code} /> <span className="text-muted">{status}</span> {message}
        </p>
      )}
    </section>
  );
}
