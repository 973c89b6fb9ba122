/** Lists contact points with their delivery status, and sends test messages. */
import { contactKinds, subjectsOf } from "@bulkhead/core/contacts";
import { Button } from "@bulkhead/ui/button.tsx";
import { type Column, DataTable } from "@bulkhead/ui/data-table.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { LoadingSkeleton } from "@bulkhead/ui/page.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import { useMutation, useQuery, useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { ConfirmButton } from "../actions/confirm-button.tsx";
import { ErrorNotice } from "../api/error-notice.tsx";
import { type Outputs, useTRPC, useTRPCClient } from "../api/trpc.ts";
import { ContactDialog } from "./contact-dialog.tsx";

type Contact = Outputs["alerts"]["contacts"][number];

const refreshMs = 5_000;

export function Contacts() {
  const [trpc, client] = [useTRPC(), useTRPCClient()];
  const queries = useQueryClient();
  const refresh = () => void queries.invalidateQueries({ queryKey: trpc.alerts.contacts.queryKey() });
  const list = useQuery(trpc.alerts.contacts.queryOptions(undefined, { refetchInterval: refreshMs }));
  const test = useMutation(trpc.alerts.testContact.mutationOptions({ onSuccess: refresh }));
  /** The contact point being edited, "new" when adding one, or null. */
  const [open, setOpen] = useState<Contact | "new" | null>(null);
  const columns: Column<Contact>[] = [
    {
      header: "Name",
      value: ({ name }) => name,
      cell: ({ name }) => <span className="font-medium">{name}</span>,
    },
    { header: "Type", value: ({ kind }) => contactKinds[kind].title },
    {
      header: "To",
      cell: ({ settings }) => (
        <span className="block min-w-44 break-words">{settings["to"] ?? "secret address"}</span>
      ),
    },
    {
      header: "Notify on",
      cell: subjectsOf,
    },
    { header: "State", cell: (contact) => <ContactState contact={contact} /> },
    {
      header: "",
      align: "right",
      cell: (contact) => (
        <span className="inline-flex gap-1">
          <Button
            variant="quiet"
            size="sm"
            disabled={test.isPending}
            onClick={() => test.mutate({ name: contact.name })}
          >
            {test.isPending && test.variables.name === contact.name ? "Sending" : "Send test"}
          </Button>
          <Button variant="quiet" size="sm" onClick={() => setOpen(contact)}>
            Edit
          </Button>
          <ConfirmButton
            label="Remove"
            title={`Remove contact point ${contact.name}`}
            effect={`${contact.name} gets no more notifications, and its settings are deleted.`}
            args={["alerts", "remove", contact.name]}
            onConfirm={() => client.alerts.removeContact.mutate({ name: contact.name })}
          />
        </span>
      ),
    },
  ];
  return (
    <div className="grid gap-4">
      <Button className="justify-self-start" onClick={() => setOpen("new")}>
        Add contact point
      </Button>
      {test.data ? (
        <Notice
          role={test.data.hasArrived ? "ok" : "bad"}
          title={`The test message to ${test.variables?.name} ${test.data.hasArrived ? "was delivered" : "was not delivered"}`}
          live
        >
          <span className="break-words">{test.data.answer}</span>
        </Notice>
      ) : null}
      <ErrorNotice error={test.error ?? list.error} />
      {list.isPending ? (
        <LoadingSkeleton />
      ) : (
        <DataTable
          label="Contact points"
          columns={columns}
          rows={list.data ?? []}
          rowKey={({ name }) => name}
          empty="No contact points yet. Add one to be notified of incidents, then send a test message."
        />
      )}
      <ContactDialog
        contact={open}
        onClose={() => {
          setOpen(null);
          refresh();
        }}
      />
    </div>
  );
}

function ContactState({ contact: { state, failing, warning } }: { contact: Contact }) {
  if (failing === null)
    return (
      <div>
        {state === "untested" ? (
          <State role="unknown" word="Untested" />
        ) : (
          <State role={warning === null ? "ok" : "warn"} word="Ready" />
        )}
        {warning === null ? null : <p className="max-w-[44ch] break-words text-muted">{warning}</p>}
      </div>
    );
  return (
    <div>
      <State role="bad" word="Failing" />
      <p className="max-w-[44ch] break-words text-muted">
        Since <TimeAgo at={failing.since} />: {failing.why}
      </p>
    </div>
  );
}
