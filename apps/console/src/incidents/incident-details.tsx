/** An incident's summary and timeline, and the controls for the person who handles it. */
import { servicesIn } from "@bulkhead/api/conditions";
import { type Incident, noteLengthMax, summaryLines } from "@bulkhead/core/incidents";
import { TextField } from "@bulkhead/ui/field.tsx";
import { DefinitionList, LoadingSkeleton } from "@bulkhead/ui/page.tsx";
import { useMutation, useQuery } from "@tanstack/react-query";
import { type FormEvent, useState } from "react";
import { ActionButton } from "../actions/action-button.tsx";
import { ErrorNotice } from "../api/error-notice.tsx";
import { useTRPC } from "../api/trpc.ts";
import { ServiceStates } from "../states/place-state.tsx";
import { useServices } from "../states/service-states.ts";
import { IncidentTimeline } from "./incident-timeline.tsx";

const refreshMs = 2_000;

export function IncidentDetails({ id }: { id: string }) {
  const trpc = useTRPC();
  const view = useQuery(trpc.incidents.get.queryOptions({ id }, { refetchInterval: refreshMs }));
  if (view.isPending) return <LoadingSkeleton label="Loading incident" />;
  if (!view.data) return <ErrorNotice error={view.error} />;
  const { incident } = view.data;
  const refresh = () => view.refetch();
  return (
    <div className="grid gap-5">
      {incident.endedAt === null ? <CurrentState place={incident.place} /> : null}
      {incident.summary ? (
        <DefinitionList
          label="Summary"
          className="sm:grid-cols-[140px_minmax(0,1fr)]"
          items={summaryLines(incident.summary).map(([term, value]) => ({ term, value }))}
        />
      ) : null}
      <Acknowledgment incident={incident} onChange={refresh} />
      <IncidentTimeline view={view.data} />
      <NoteForm incident={incident} onChange={refresh} />
    </div>
  );
}

function CurrentState({ place }: Pick<Incident, "place">) {
  const services = servicesIn(useServices(), place.name).filter(({ tier }) => tier === place.kind);
  return services.length > 0 ? <ServiceStates services={services} /> : null;
}

interface ControlProps {
  incident: Incident;
  onChange: () => Promise<unknown>;
}

function Acknowledgment({ incident: { id, acknowledged, endedAt }, onChange }: ControlProps) {
  const trpc = useTRPC();
  const acknowledge = useMutation(trpc.incidents.acknowledge.mutationOptions({ onSuccess: onChange }));
  if (acknowledged) return <p className="text-muted">Acknowledged by {acknowledged.by}</p>;
  if (endedAt !== null) return null;
  return (
    <div className="grid justify-items-start gap-2">
      <ActionButton
        needs="operate"
        variant="primary"
        disabled={acknowledge.isPending}
        onClick={() => acknowledge.mutate({ id })}
      >
        Acknowledge
      </ActionButton>
      <ErrorNotice error={acknowledge.error} />
    </div>
  );
}

function NoteForm({ incident: { id }, onChange }: ControlProps) {
  const trpc = useTRPC();
  const [text, setText] = useState("");
  const onSuccess = () => {
    setText("");
    return onChange();
  };
  const add = useMutation(trpc.incidents.addNote.mutationOptions({ onSuccess }));
  const submit = (event: FormEvent) => {
    event.preventDefault();
    add.mutate({ id, text });
  };
  return (
    <form onSubmit={submit} className="grid max-w-2xl gap-2">
      <TextField
        label="Note"
        help="Everyone who can see this incident can read it. Notes cannot be edited."
        value={text}
        onChange={(event) => setText(event.target.value)}
        required
        maxLength={noteLengthMax}
        autoComplete="off"
      />
      <ErrorNotice error={add.error} />
      <div>
        <ActionButton needs="operate" type="submit" disabled={add.isPending}>
          Add note
        </ActionButton>
      </div>
    </form>
  );
}
