/** A service's page: its state, problems, members and commands, and its history. */

import type { FleetSnapshot, ServicePeriods } from "@bulkhead/api";
import { serviceLabel } from "@bulkhead/api/conditions";
import { proofText } from "@bulkhead/core/drills/text";
import { isSameJson } from "@bulkhead/core/fleet";
import { count, duration } from "@bulkhead/core/format";
import { availabilityOf, availabilityText, historyRanges } from "@bulkhead/core/history";
import { isStateOf, type Problem, rootCauses } from "@bulkhead/core/problems";
import { type Service, workerHostOf } from "@bulkhead/core/services";
import { LoadingSkeleton, Page, SummaryList } from "@bulkhead/ui/page.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import { TimeAgo, useNow } from "@bulkhead/ui/time-ago.tsx";
import { useState } from "react";
import { PlaceProblems } from "../alerts/place-problems.tsx";
import { ErrorNotice } from "../api/error-notice.tsx";
import { HostCharts, UsageCharts } from "../charts/host-charts.tsx";
import { RangeTabs, useRange } from "../charts/range-tabs.tsx";
import { DatabaseCharts } from "../databases/database-charts.tsx";
import { databaseOf } from "../databases/database-model.ts";
import { DatabaseSections } from "../databases/database-sections.tsx";
import { HowToFix } from "../how-to-fix.tsx";
import { useLive } from "../live/live-provider.tsx";
import { MissingPage, servicesLink } from "../missing-page.tsx";
import { drillPath, readinessPath, servicePath } from "../paths.ts";
import { type PendingCommand } from "../search/entry.ts";
import { PendingCommandDialog } from "../search/pending-command-dialog.tsx";
import { reasonOf, survival } from "../states/service-states.ts";
import { Since } from "../states/since.tsx";
import { TextLink } from "../text-link.tsx";
import { EventTable } from "./event-table.tsx";
import { Members } from "./members.tsx";
import { OutsideChecks } from "./outside-checks.tsx";
import { ServiceCommands } from "./service-commands.tsx";
import { StateTimeline } from "./state-timeline.tsx";
import { useServiceHistory } from "./use-service-history.ts";

export function ServicePage({ id }: { id: string }) {
  const { snapshot: fleet, link } = useLive();
  const [command, setCommand] = useState<PendingCommand | null>(null);
  const service = fleet?.services.find((each) => each.id === id);
  if (!fleet || !service) return <MissingPage kind="Service" name={id} />;
  const { role, word } = serviceLabel(service);
  const state =
    link === "broken" ? ({ role: "unknown", word: `Last known state: ${word}` } as const) : { role, word };
  const pair = fleet.mscs.find(({ name }) => name === service.cluster);
  // The fix for a service that fails because of another is that one's.
  const origin = fleet.services.find((each) => each.id === service.rootCause) ?? service;
  const problems = problemsOfService(fleet.problems, origin);
  const isStated = problems.some((problem) => isStateOf(problem, service));
  const isOffered = problems.some(
    ({ repair }) => !origin.repair || isSameJson(repair?.actions, origin.repair.actions),
  );
  const props = { fleet, service, onCommand: setCommand };
  return (
    <Page
      title={id}
      breadcrumb={servicesLink}
      state={
        <span data-service={id} className="flex gap-1.5 text-muted">
          <State {...state} /> <Since at={service.since} />
        </span>
      }
      lead={isStated ? null : <span className="block first-letter:uppercase">{reasonOf(service)}.</span>}
      actions={<ServiceCommands {...props} />}
    >
      <PlaceProblems problems={problems} />
      {isStated || isOffered ? null : <HowToFix of={origin} />}
      <SummaryList items={facts(fleet, service).filter(({ value }) => value)} />
      {pair && databaseOf(pair, service.name) ? <DatabaseSections pair={pair} service={service} /> : null}
      <Members {...props} />
      <RangeTabs path={servicePath(id)} />
      <History fleet={fleet} service={service} />
      {service.isWorker ? null : <OutsideChecks service={service} now={fleet.at} />}
      {command ? <PendingCommandDialog command={command} onClose={() => setCommand(null)} /> : null}
    </Page>
  );
}

/** The problems of the service and of its machines, with their root causes, which can be in the other tier. */
function problemsOfService(problems: readonly Problem[], { cluster, name }: Service): Problem[] {
  const isOwn = ({ place, subject }: Problem) =>
    place.name === cluster &&
    ((subject?.kind !== "rule" && subject?.kind !== "group") || subject.name === name);
  return rootCauses(problems).flatMap(({ root, effects }) =>
    isOwn(root) || effects.some(isOwn) ? [root, ...effects] : [],
  );
}

function facts(fleet: FleetSnapshot, service: Service) {
  const { id, cluster, ports, uses = [], proof, backup } = service;
  const links = (ids: string[]) =>
    ids.length > 0 &&
    ids.map((other) => (
      <TextLink key={other} href={servicePath(other)} className="mr-2">
        {other}
      </TextLink>
    ));
  const report = proof ? drillPath(proof.drill) : readinessPath(cluster);
  return [
    { term: "If a machine fails", value: <State {...survival(fleet, service)} /> },
    { term: "Runs on", value: service.isWorker && workerHostOf(service) },
    { term: "Listens on", value: ports },
    { term: "Uses", value: links(uses) },
    {
      term: "Used by",
      value: links(fleet.services.flatMap((one) => (one.uses?.includes(id) ? one.id : []))),
    },
    // During an outage, a drill would distract from the fix.
    {
      term: "Drill",
      value: service.state !== "down" && <TextLink href={report}>{proofText(service)}</TextLink>,
    },
    {
      term: "Backup",
      value: backup && (
        <State
          role={backup.state === "ok" ? "ok" : "warn"}
          word={backup.message}
          className="whitespace-normal!"
        />
      ),
    },
    { term: "Last backup", value: backup?.at && <TimeAgo at={backup.at} /> },
  ];
}

function History({ fleet, service }: { fleet: FleetSnapshot; service: Service }) {
  const rangeMs = historyRanges[useRange()];
  const { data, error, dataUpdatedAt, isPlaceholderData } = useServiceHistory(service, rangeMs, fleet.at);
  const now = useNow();
  if (error) return <ErrorNotice error={error} />;
  if (!data) return <LoadingSkeleton />;
  const { range, metrics, markers } = data;
  const markerTimes = markers.map(({ at }) => at).filter((at) => at >= range.from);
  const pair = fleet.mscs.find(({ name }) => name === service.cluster);
  const states = untilNow(data.states, service, isPlaceholderData ? 0 : now - dataUpdatedAt);
  return (
    <>
      {states.periods.length === 0 ? (
        <p className="text-muted">The history begins when this service first works.</p>
      ) : (
        <SummaryList items={totals(states)} />
      )}
      <StateTimeline history={{ ...states, from: range.from }} markers={markers} />
      {(service.tier === "wlbs" && !service.isWorker) || metrics.hosts.length > 0 ? (
        <HostCharts
          history={metrics}
          metrics={["responseMs", "connections", "bytesPerS", "share"]}
          range={range}
          markers={markerTimes}
        />
      ) : null}
      {databaseOf(pair, service.name) ? (
        <DatabaseCharts service={service} now={fleet.at} markers={markerTimes} />
      ) : null}
      <UsageCharts name={service.id} metrics={["lagBytes", "disk", "cpu"]} now={fleet.at} />
      <EventTable service={service} periods={states.periods} markers={markers} />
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
