/** Lists incidents, newest first. Each one expands to show its summary and timeline. */
import { plural } from "@bulkhead/core/format";
import { type Incident, mainProblem, placeText, titleOf } from "@bulkhead/core/incidents";
import { Button } from "@bulkhead/ui/button.tsx";
import { LoadingSkeleton, Section } from "@bulkhead/ui/page.tsx";
import { StateIcon } from "@bulkhead/ui/state.tsx";
import { useNow } from "@bulkhead/ui/time-ago.tsx";
import { useInfiniteQuery } from "@tanstack/react-query";
import { ChevronRight } from "lucide-react";
import { useState } from "react";
import { ErrorNotice } from "../api/error-notice.tsx";
import { useTRPCClient } from "../api/trpc.ts";
import { Link } from "../link.tsx";
import { incidentPath } from "../paths.ts";
import { IncidentDetails } from "./incident-details.tsx";
import { problemRole, spanText } from "./incident-text.ts";

const pageSize = 25;
const refreshMs = 5_000;

export function IncidentList() {
  const client = useTRPCClient();
  const pages = useInfiniteQuery({
    queryKey: ["incidents.list"],
    queryFn: ({ pageParam }) => client.incidents.list.query({ before: pageParam, limit: pageSize }),
    initialPageParam: null as number | null,
    getNextPageParam: (last) => (last.length < pageSize ? undefined : last.at(-1)?.beganAt),
    refetchInterval: refreshMs,
  });
  const incidents = pages.data?.pages.flat() ?? [];
  return (
    <Section title="History" note="Problems, their duration and the actions taken. Kept for 400 days.">
      <div className="grid gap-3">
        <ErrorNotice error={pages.error} />
        {pages.isPending ? <LoadingSkeleton label="Loading incidents" /> : null}
        {pages.isSuccess && incidents.length === 0 ? (
          <p className="text-muted">No incidents yet. Resolved incidents stay listed here.</p>
        ) : null}
        {incidents.length > 0 ? (
          <ul aria-label="Incidents" className="divide-y border-y">
            {incidents.map((incident) => (
              <IncidentItem key={incident.id} incident={incident} />
            ))}
          </ul>
        ) : null}
        {pages.hasNextPage ? (
          <Button
            className="justify-self-start"
            onClick={() => void pages.fetchNextPage()}
            disabled={pages.isFetchingNextPage}
          >
            Show older
          </Button>
        ) : null}
      </div>
    </Section>
  );
}

export function IncidentItem({ incident }: { incident: Incident }) {
  const [isOpen, setOpen] = useState(false);
  const now = useNow();
  const main = mainProblem(incident);
  const more = incident.troubles.length - 1;
  return (
    <li>
      <details className="group/incident" onToggle={(event) => setOpen(event.currentTarget.open)}>
        <summary className="grid list-none grid-cols-[14px_16px_minmax(0,1fr)] items-start gap-x-2 py-2 hover:bg-line/25 [&::-webkit-details-marker]:hidden">
          <ChevronRight
            aria-hidden
            className="mt-1 size-3.5 text-muted transition-transform duration-150 group-open/incident:rotate-90"
          />
          <span className="flex h-5 items-center">
            {main ? <StateIcon role={problemRole({ ...main, endedAt: incident.endedAt })} /> : null}
          </span>
          <span className="min-w-0">
            <span className="block font-medium break-words">{titleOf(incident)}</span>
            <span className="block text-dense text-muted">
              {placeText(incident)}, {spanText(incident, now)}
              {more > 0 ? `, and ${plural(more, "more problem")}` : ""}
              {incident.acknowledged ? `. Acknowledged by ${incident.acknowledged.by}` : ""}
            </span>
          </span>
        </summary>
        {isOpen ? (
          <div className="grid gap-3 pt-1 pb-4 pl-10">
            <IncidentDetails id={incident.id} />
            <Link href={incidentPath(incident.id)} className="justify-self-start text-dense underline">
              Link to this incident
            </Link>
          </div>
        ) : null}
      </details>
    </li>
  );
}
