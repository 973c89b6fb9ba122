/** A service's page: its state now, and its history over an hour, day, week or month. */

import type { FleetSnapshot, ServicePeriods } from "@bulkhead/api";
import { stateLabels } from "@bulkhead/api/conditions";
import { proofText } from "@bulkhead/core/drills/text";
import { count, duration } from "@bulkhead/core/format";
import { availabilityOf, availabilityText, historyRanges } from "@bulkhead/core/history";
import type { Service } from "@bulkhead/core/services";
import { EmptyState, LoadingSkeleton, Page, SummaryList } from "@bulkhead/ui/page.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import { useNow } from "@bulkhead/ui/time-ago.tsx";
import { ErrorNotice } from "../api/error-notice.tsx";
import { HowToFix } from "../how-to-fix.tsx";
import { useLive } from "../live/live-provider.tsx";
import { ReplicationSummary } from "../mscs/groups/replication-summary.tsx";
import { useSearchParams } from "../navigation.ts";
import { drillPath, mscsPath, mscsViewPath, readinessPath, servicePath, wlbsViewPath } from "../paths.ts";
import { ViewTabs } from "../shell/view-tabs.tsx";
import { reasonOf } from "../states/service-states.ts";
import { Since } from "../states/since.tsx";
import { TextLink } from "../text-link.tsx";
import { EventTable } from "./event-table.tsx";
import { HostCharts } from "./host-charts.tsx";
import { OutsideChecks } from "./outside-checks.tsx";
import { StateTimeline } from "./state-timeline.tsx";
import { useServiceHistory } from "./use-service-history.ts";

const ranges = [
  { id: "hour", label: "Hour" },
  { id: "day", label: "Day" },
  { id: "week", label: "Week" },
  { id: "month", label: "Month" },
] as const;

const overviewLink = <TextLink href="/">Overview</TextLink>;

export function ServicePage() {
  const { snapshot: fleet, link } = useLive();
  const params = useSearchParams();
  const service = fleet?.services.find(({ id }) => id === params.get("id"));
  if (!fleet || !service)
    return (
      <Page title="Service history" breadcrumb={overviewLink}>
        {fleet ? (
          <EmptyState title="Service not found">
            The overview lists the services that are deployed.
          </EmptyState>
        ) : (
          <LoadingSkeleton />
        )}
      </Page>
    );
  const range = ranges.find(({ id }) => id === params.get("range"))?.id ?? "day";
  const { role, word } = stateLabels[service.state];
  const state =
    link === "broken" ? ({ role: "unknown", word: `Last known state: ${word}` } as const) : { role, word };
  const pair = fleet.mscs.find(({ name }) => name === service.cluster);
  const tabs = ranges.map((tab) => ({ ...tab, href: servicePath(service.id, tab.id), role: undefined }));
  return (
    <Page
      title={service.title}
      breadcrumb={overviewLink}
      state={<State {...state} />}
      lead={<Lead service={service} services={fleet.services} />}
    >
      {/* The fix for a service that fails because of another is that one's. */}
      <HowToFix of={fleet.services.find(({ id }) => id === service.rootCause) ?? service} />
      {pair ? <ReplicationSummary cluster={pair} group={service.name} /> : null}
      <OutsideChecks service={service} now={fleet.at} />
      <ViewTabs label="Time range" tabs={tabs} here={range} />
      <History key={service.id} fleet={fleet} service={service} rangeMs={historyRanges[range]} />
    </Page>
  );
}

function Lead({ service, services }: { service: Service; services: readonly Service[] }) {
  const { id, tier, cluster, name, state, since, uses = [], proof } = service;
  const users = services.filter((other) => other.uses?.includes(id)).map((other) => other.id);
  return (
    <>
      <span data-service={id} className="block text-text wrap-anywhere">
        {stateLabels[state].word} <Since at={since} />: {reasonOf(service)}.
      </span>
      {/* During an outage, a drill would distract from the fix. */}
      <span className={state === "down" ? "hidden" : "block"}>
        {service.backup?.message} {proofText(service)}{" "}
        <TextLink href={proof ? drillPath(proof.drill) : readinessPath(cluster)}>
          {proof ? "Show report" : "Check readiness"}
        </TextLink>
      </span>
      <LinkedServices label="Uses" ids={uses} />
      <LinkedServices label="Used by" ids={users} />
      {tier === "wlbs" ? (
        <TextLink href={wlbsViewPath(cluster, "rules", name)}>
          Port rule {name} of {cluster}
        </TextLink>
      ) : (
        <TextLink href={mscsPath(cluster)}>
          Group {name} of {cluster}
        </TextLink>
      )}
    </>
  );
}

function LinkedServices({ label, ids }: { label: string; ids: readonly string[] }) {
  if (ids.length === 0) return null;
  return (
    <span className="flex flex-wrap gap-x-2">
      {label}:
      {ids.map((id) => (
        <TextLink key={id} href={servicePath(id)}>
          {id}
        </TextLink>
      ))}
    </span>
  );
}

function History({ fleet, service, rangeMs }: { fleet: FleetSnapshot; service: Service; rangeMs: number }) {
  const { data, error, dataUpdatedAt, isPlaceholderData } = useServiceHistory(service, rangeMs, fleet.at);
  const now = useNow();
  if (error) return <ErrorNotice error={error} />;
  if (!data) return <LoadingSkeleton />;
  const { range, metrics, markers } = data;
  const states = untilNow(data.states, service, isPlaceholderData ? 0 : now - dataUpdatedAt);
  return (
    <>
      {states.periods.length === 0 ? (
        <p className="text-muted">The history begins when this service first works.</p>
      ) : (
        <SummaryList items={totals(states)} />
      )}
      <StateTimeline history={{ ...states, from: range.from }} markers={markers} />
      {service.tier === "wlbs" ? (
        <HostCharts
          key={metrics.stepMs}
          metrics={metrics}
          members={fleet.wlbs.find(({ name }) => name === service.cluster)?.hosts ?? []}
          range={range}
          markers={markers.map(({ at }) => at).filter((at) => at >= range.from)}
        />
      ) : (
        <p className="text-muted">
          Pairs don't measure connections or traffic. The{" "}
          <TextLink href={mscsViewPath(service.cluster, "history")}>failover history</TextLink> shows which
          node ran this group.
        </p>
      )}
      <EventTable periods={states.periods} markers={markers} />
    </>
  );
}

/** Continues the current period between two loads, so that its length matches the headline. */
function untilNow(states: ServicePeriods, { state }: Service, ageMs: number): ServicePeriods {
  const last = states.periods.at(-1);
  if (last?.state !== state || ageMs <= 0) return states;
  const to = last.to + ageMs;
  const periods = [...states.periods.slice(0, -1), { ...last, to }];
  return { ...states, to, periods, availability: availabilityOf(periods, { from: states.from, to }) };
}

function totals({ availability, outages }: ServicePeriods) {
  const durationText = (ms: number) => (ms === 0 ? "None" : duration(ms));
  return [
    { term: "Availability", value: availabilityText(availability) },
    { term: "Outages", value: count(outages.length) },
    { term: "Downtime", value: durationText(availability.downMs) },
    { term: "Partial outages", value: durationText(availability.partialMs) },
    { term: "Off (not counted)", value: durationText(availability.offMs) },
    { term: "Unknown (not counted)", value: durationText(availability.unknownMs) },
  ];
}
