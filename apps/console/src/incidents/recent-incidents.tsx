/** Summarizes recently resolved incidents, so overnight trouble is noticed even if all is healthy now. */

import { plural } from "@bulkhead/core/format";
import { titleOf } from "@bulkhead/core/incidents";
import { TimeAgo, useNow } from "@bulkhead/ui/time-ago.tsx";
import { useQuery } from "@tanstack/react-query";
import { useTRPC } from "../api/trpc.ts";
import { incidentsPath } from "../paths.ts";
import { TextLink } from "../text-link.tsx";
import { fromLast24Hours } from "./incident-text.ts";

const limit = 100;
const refreshMs = 5_000;

/** @param hasProblems Whether the page shows current problems. An old cause beside them could be mistaken for one of theirs. */
export function RecentIncidents({ hasProblems }: { hasProblems: boolean }) {
  const trpc = useTRPC();
  const now = useNow();
  const list = useQuery(trpc.incidents.list.queryOptions({ limit }, { refetchInterval: refreshMs }));
  const past = fromLast24Hours(list.data ?? [], now).filter(({ endedAt }) => endedAt !== null);
  const [last] = past;
  if (!last) return null;
  return (
    <p className="text-dense text-muted">
      {plural(past.length, "incident")} resolved in the last 24 hours. The latest ended{" "}
      <TimeAgo at={last.endedAt} />
      {hasProblems ? "." : `: ${titleOf(last)}`} <TextLink href={incidentsPath}>View incidents</TextLink>
    </p>
  );
}
