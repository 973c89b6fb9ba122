/** The Overview page: the services, then current problems, then the fleet map. */
import type { FleetSnapshot } from "@bulkhead/api";
import { plural } from "@bulkhead/core/format";
import { placeId } from "@bulkhead/core/problems";
import { LoadingSkeleton, Page } from "@bulkhead/ui/page.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import { ActionLink } from "../actions/action-link.tsx";
import { ProblemNotice } from "../alerts/problem-notice.tsx";
import { RefusalCard } from "../api/refusal-card.tsx";
import { RecentActivity } from "../audit/recent-activity.tsx";
import { RecentIncidents } from "../incidents/recent-incidents.tsx";
import { useLive } from "../live/live-provider.tsx";
import { newServicePath } from "../paths.ts";
import { ServiceList } from "../services/service-list.tsx";
import { isBreach } from "../states/breaches.ts";
import { TextLink } from "../text-link.tsx";
import { FleetMap } from "./fleet-map.tsx";
import { GettingStarted } from "./getting-started.tsx";
import { fleetStatus, worstByPlace } from "./overview-summary.ts";

const staleStatus = { role: "unknown", word: "Last known state" } as const;

export function OverviewPage() {
  const { snapshot: fleet, link } = useLive();
  if (!fleet)
    return (
      <Page title="Overview">
        <LoadingSkeleton label="Waiting for the first report" />
      </Page>
    );
  const summary = link === "broken" ? staleStatus : fleetStatus(fleet);
  return (
    <Page
      title="Overview"
      actions={
        fleet.services.length > 0 ? (
          <ActionLink needs="deploy" href={newServicePath}>
            New service
          </ActionLink>
        ) : null
      }
      state={
        summary ? <State role={summary.role} word={summary.word} className="whitespace-normal!" /> : null
      }
    >
      {fleet.services.length > 0 ? (
        <ServiceList services={fleet.services} isStale={link === "broken"} />
      ) : null}
      {fleet.violations.filter(isBreach).map((violation) => (
        <RefusalCard key={`${violation.rule} ${violation.message}`} refusal={violation} />
      ))}
      <Problems fleet={fleet} />
      {fleet.services.length === 0 && fleet.wlbs.length === 0 ? <GettingStarted fleet={fleet} /> : null}
      <RecentIncidents />
      <FleetMap fleet={fleet} />
      <RecentActivity />
    </Page>
  );
}

function Problems({ fleet }: { fleet: FleetSnapshot }) {
  const places = worstByPlace(fleet);
  if (places.length === 0) return null;
  return (
    <div className="grid gap-2">
      {places.map(({ worst, others }) => (
        <ProblemNotice key={placeId(worst.place)} problem={worst} showPlace>
          {others > 0 ? <TextLink href="/alerts">{plural(others, "more problem")}</TextLink> : null}
        </ProblemNotice>
      ))}
    </div>
  );
}
