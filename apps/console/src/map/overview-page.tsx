/** The Overview page. Root causes and services are beside the map, so that no number of them pushes a tier off the screen. */

import { LoadingSkeleton, Page } from "@bulkhead/ui/page.tsx";
import { clsx } from "clsx";
import { ActionLink } from "../actions/action-link.tsx";
import { PlaceProblems } from "../alerts/place-problems.tsx";
import { RefusalCard } from "../api/refusal-card.tsx";
import { RemainingSteps } from "../doctor/remaining-steps.tsx";
import { RecentIncidents } from "../incidents/recent-incidents.tsx";
import { useLive } from "../live/live-provider.tsx";
import { newServicePath } from "../paths.ts";
import { ServiceList } from "../services/service-list.tsx";
import { isBreach } from "../states/breaches.ts";
import { FleetMap } from "./fleet-map.tsx";
import { GettingStarted } from "./getting-started.tsx";

export function OverviewPage() {
  const { snapshot: fleet, link } = useLive();
  if (!fleet)
    return (
      <Page title="Overview">
        <LoadingSkeleton label="Waiting for the first report" />
      </Page>
    );
  const problems = fleet.problems.filter(({ isPlanned, place }) => !isPlanned && place.kind !== "wall");
  const isEmpty = fleet.services.length === 0 && fleet.wlbs.length === 0;
  const add = (
    <ActionLink needs="deploy" href={newServicePath}>
      New service
    </ActionLink>
  );
  return (
    <Page title="Overview" actions={isEmpty ? null : add}>
      <div className={clsx("grid grid-cols-1 items-start gap-7", !isEmpty && "xl:grid-cols-[2fr_3fr]")}>
        <div className="grid min-w-0 grid-cols-1 gap-4">
          {fleet.violations.filter(isBreach).map((violation) => (
            <RefusalCard key={`${violation.rule} ${violation.message}`} refusal={violation} />
          ))}
          <PlaceProblems problems={problems} showPlace />
          {isEmpty ? (
            <GettingStarted fleet={fleet} />
          ) : (
            <ServiceList services={fleet.services} isStale={link === "broken"} />
          )}
          {isEmpty ? null : <RemainingSteps fleet={fleet} />}
          <RecentIncidents hasProblems={problems.length > 0} />
        </div>
        <FleetMap fleet={fleet} />
      </div>
    </Page>
  );
}
