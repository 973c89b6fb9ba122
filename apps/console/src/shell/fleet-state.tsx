/** The fleet's worst state and its running jobs, or the age of the data if the connection is down. */

import { duration } from "@bulkhead/core/format";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { State, StateIcon } from "@bulkhead/ui/state.tsx";
import { useNow } from "@bulkhead/ui/time-ago.tsx";
import { useQuery } from "@tanstack/react-query";
import Head from "next/head";
import { useTRPC } from "../api/trpc.ts";
import { Link } from "../link.tsx";
import { useLive } from "../live/live-provider.tsx";
import { jobPath } from "../paths.ts";
import { fleetStatus } from "../states/fleet-status.ts";

/** Shown in the top bar, and before the page's `title` in the browser's tab. */
export function FleetState({ title }: { title: string }) {
  const { link, snapshot, receivedAt } = useLive();
  const now = useNow();
  const enabled = link === "live";
  const { data = [] } = useQuery(
    useTRPC().jobs.list.queryOptions({ state: "running", limit: 20 }, { refetchInterval: 5_000, enabled }),
  );
  // A scheduled job has the state "running" too.
  const [job, ...others] = data.filter(
    ({ steps }) => enabled && steps.some(({ state }) => state !== "pending"),
  );
  const jobs = others.length > 0 ? `${others.length + 1} jobs running` : job?.title;
  const age = receivedAt ? `Data is ${duration(now - receivedAt)} old` : "Connecting";
  const { role, word } =
    enabled && snapshot ? fleetStatus(snapshot) : { role: "unknown" as const, word: age };
  return (
    <section aria-label="Fleet state" data-link={link} className="flex min-w-0 items-center gap-4 text-dense">
      <Head>
        <title>{[role !== "ok" && snapshot && word, jobs, title].filter(Boolean).join(" · ")}</title>
      </Head>
      <Link href="/" className="flex min-w-0 font-medium hover:underline">
        <State role={role} word={word} className="leading-4 whitespace-normal!" />
      </Link>
      {job ? (
        <Link
          href={others.length > 0 ? "/changes" : jobPath(job)}
          className="flex items-center gap-1.5 text-active"
        >
          <StateIcon role="active" /> <span className="max-w-72 truncate max-md:sr-only">{jobs}</span>
        </Link>
      ) : null}
    </section>
  );
}

/** The banner that warns about stale data while the connection is down. */
export function StaleNotice() {
  const live = useLive();
  const now = useNow();
  if (live.link !== "broken" || !live.receivedAt) return null;
  return (
    <div className="px-4 pt-3 sm:px-8">
      <Notice
        role="warn"
        title={`Connection to the controller lost. This page was last updated ${duration(now - live.receivedAt)} ago.`}
        live
      >
        {live.error ?? "The fleet keeps serving without the controller."} This page reconnects automatically.
      </Notice>
    </div>
  );
}
