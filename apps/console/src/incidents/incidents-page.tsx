/** The Incidents page: every current problem in the fleet, newest first, with its fix and a link. */
import { plural } from "@bulkhead/core/format";
import { byRootCause, isAlert, type Problem, problemId } from "@bulkhead/core/problems";
import { Disclosure } from "@bulkhead/ui/disclosure.tsx";
import { SelectField } from "@bulkhead/ui/field.tsx";
import { EmptyState, LoadingSkeleton, Page } from "@bulkhead/ui/page.tsx";
import { SearchField } from "@bulkhead/ui/search-field.tsx";
import { State, type StateRole, worstRole } from "@bulkhead/ui/state.tsx";
import { useState } from "react";
import { ActionButton } from "../actions/action-button.tsx";
import { ControllerProblem } from "../alerts/controller-problem.tsx";
import { filterAlerts } from "../alerts/filter-alerts.ts";
import { MaintenanceDialog } from "../alerts/maintenance-dialog.tsx";
import { MaintenanceWindows } from "../alerts/maintenance-windows.tsx";
import { problemRole } from "../alerts/problem-display.ts";
import { ProblemNotice } from "../alerts/problem-notice.tsx";
import { useLive } from "../live/live-provider.tsx";
import { goTo, replaceUrl, useSearchParams } from "../navigation.ts";
import { maintenancePath } from "../paths.ts";
import { IncidentList } from "./incident-list.tsx";
import { IncidentPage } from "./incident-page.tsx";

const lead = "Current problems and past incidents in the fleet.";

export function IncidentsPage() {
  const incident = useSearchParams().get("incident");
  return incident === null ? <AllAlerts /> : <IncidentPage id={incident} />;
}

function AllAlerts() {
  const { snapshot: fleet, link } = useLive();
  const work = useSearchParams().get("work");
  if (!fleet)
    return (
      <Page title="Incidents">
        <LoadingSkeleton label="Waiting for the first report" />
      </Page>
    );
  const newestFirst = fleet.problems.toSorted((a, b) => b.since - a.since);
  const alerts = newestFirst.filter(isAlert);
  const notes = newestFirst.filter((problem) => !isAlert(problem));
  return (
    <Page
      title="Incidents"
      state={link === "broken" ? null : <Summary alerts={alerts} />}
      lead={lead}
      actions={
        <ActionButton needs="operate" onClick={() => goTo(maintenancePath(""))}>
          Silence alerts
        </ActionButton>
      }
    >
      {link === "broken" ? <ControllerProblem /> : null}
      {alerts.length === 0 ? <NoAlerts /> : <Alerts problems={alerts} />}
      {notes.length === 0 ? null : (
        <Disclosure summary={`Expected or temporary (${notes.length})`}>
          <ProblemList label="Notes" problems={notes} />
        </Disclosure>
      )}
      <MaintenanceWindows works={fleet.plannedWork ?? []} />
      <MaintenanceDialog fleet={fleet} on={work} onClose={() => replaceUrl("/incidents")} />
      <div id="incidents">
        <IncidentList />
      </div>
    </Page>
  );
}

function NoAlerts() {
  return (
    <EmptyState title="No problems">
      <p>Rule violations, host and pair problems, and nodes that stop reporting appear here.</p>
    </EmptyState>
  );
}

function Alerts({ problems }: { problems: readonly Problem[] }) {
  const [text, setText] = useState("");
  const [role, setRole] = useState<StateRole | "">("");
  const matches = filterAlerts(problems, { text, role });
  return (
    <>
      <div className="flex flex-wrap items-center gap-x-4 gap-y-2">
        <SearchField
          label="Search problems"
          placeholder="Node, cluster or keyword"
          value={text}
          onChange={setText}
        />
        <SelectField
          label="Severity"
          value={role}
          onChange={(event) => setRole(event.target.value as StateRole | "")}
        >
          <option value="">all</option>
          <option value="bad">errors</option>
          <option value="warn">warnings</option>
          <option value="unknown">state unknown</option>
        </SelectField>
      </div>
      {matches.length === 0 ? (
        <p className="text-muted">No problems match this filter.</p>
      ) : (
        <ProblemList label="Alerts" problems={matches} />
      )}
    </>
  );
}

function Summary({ alerts }: { alerts: readonly Problem[] }) {
  return alerts.length === 0 ? (
    <State role="ok" word="None open" />
  ) : (
    <State role={worstRole(alerts.map(problemRole))} word={plural(byRootCause(alerts).length, "problem")} />
  );
}

function ProblemList({ label, problems }: { label: string; problems: readonly Problem[] }) {
  return (
    <ul aria-label={label} className="grid gap-2">
      {byRootCause(problems).map(({ root, effects }) => (
        <li key={problemId(root)}>
          <ProblemNotice problem={root} effects={effects} showPlace />
        </li>
      ))}
    </ul>
  );
}
