/** The overview's list of serious risks, each with its button, until the doctor is green. */
import type { FleetSnapshot } from "@bulkhead/api";
import type { Risk } from "@bulkhead/core/doctor/risk";
import { plural } from "@bulkhead/core/format";
import { Section } from "@bulkhead/ui/page.tsx";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useEffect, useRef } from "react";
import { ActionLink } from "../actions/action-link.tsx";
import { useTRPC } from "../api/trpc.ts";
import { useMe } from "../auth/role.ts";
import { Advice } from "../how-to-fix.tsx";
import { readinessPath } from "../paths.ts";
import { TextLink } from "../text-link.tsx";
import { readyStamp, remainingRisks } from "./remaining-risks.ts";

const storageKey = "bulkhead.ready";
const stepsMax = 5;

export function RemainingSteps({ fleet: { services, at } }: { fleet: FleetSnapshot }): ReactNode {
  const me = useMe();
  // During an outage, the steps would distract from the fix.
  if (!me || services.some(({ state }) => state === "down")) return null;
  const stamp = readyStamp(me.id, services, at);
  // The key loads a new report, because the last one says nothing about a service that was added since.
  return <Steps key={stamp} stamp={stamp} />;
}

/** Loads the report when the page opens and when a job ends. The controller reuses its inspections for five minutes. */
function useRemainingRisks(stamp: string): Risk[] {
  const trpc = useTRPC();
  const enabled = rememberedStamp() !== stamp;
  const {
    data: report,
    isFetching,
    refetch,
  } = useQuery(
    trpc.doctor.report.queryOptions(
      { name: null },
      { enabled, staleTime: 0, refetchOnWindowFocus: false, refetchOnReconnect: false },
    ),
  );
  // The top bar keeps this list current.
  const { data: jobs } = useQuery(trpc.jobs.list.queryOptions({ state: "running", limit: 20 }));
  const running = useRef<string[]>([]);
  useEffect(() => {
    const ids = jobs?.map(({ id }) => id) ?? [];
    if (enabled && running.current.some((id) => !ids.includes(id))) void refetch();
    running.current = ids;
  }, [jobs, enabled, refetch]);
  const verdict = isFetching ? undefined : report?.verdict;
  useEffect(() => {
    if (verdict !== undefined) remember(verdict === "ready" ? stamp : "");
  }, [verdict, stamp]);
  return report ? remainingRisks(report) : [];
}

function rememberedStamp(): string | null {
  try {
    return localStorage.getItem(storageKey);
  } catch {
    return null;
  }
}

function remember(stamp: string): void {
  try {
    localStorage.setItem(storageKey, stamp);
  } catch {
    // Without storage, the page asks each time it opens.
  }
}

function Steps({ stamp }: { stamp: string }): ReactNode {
  const risks = useRemainingRisks(stamp);
  if (risks.length === 0) return null;
  const more = risks.length - stepsMax;
  return (
    <Section
      title="Before production"
      note={`${plural(risks.length, "step")} left`}
      actions={<TextLink href={readinessPath()}>{more > 0 ? `${more} more` : "All checks"}</TextLink>}
    >
      <ol aria-label="Steps before production" className="divide-y rounded-md border bg-surface">
        {risks.slice(0, stepsMax).map((risk) => (
          <li key={risk.id} className="grid justify-items-start gap-0.5 px-3 py-2.5 wrap-anywhere">
            <p className="font-medium">{risk.message}</p>
            <div className="text-dense">
              <Advice of={risk} />
            </div>
            {risk.repair ? null : (
              <ActionLink
                needs="see"
                size="sm"
                className="my-1.5"
                href={readinessPath(risk.id.split(":")[0])}
              >
                Review the risk
              </ActionLink>
            )}
          </li>
        ))}
      </ol>
    </Section>
  );
}
