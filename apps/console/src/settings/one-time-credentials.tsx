/** Lists and revokes unused invitations, password reset links and enrollment tokens. */
import { type Credential, credentialKinds, grantText, issuerText, subjectText } from "@bulkhead/core/people";
import { type Column, DataTable } from "@bulkhead/ui/data-table.tsx";
import { LoadingSkeleton } from "@bulkhead/ui/page.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import { useQuery } from "@tanstack/react-query";
import { ConfirmButton } from "../actions/confirm-button.tsx";
import { ErrorNotice } from "../api/error-notice.tsx";
import { useTRPC, useTRPCClient } from "../api/trpc.ts";

const kindText = ({ kind, grant }: Credential): string =>
  `${credentialKinds[kind].title}${grant ? ` as ${grantText(grant)}` : ""}`;

export function OneTimeCredentials() {
  const [trpc, client] = [useTRPC(), useTRPCClient()];
  const list = useQuery(trpc.credentials.list.queryOptions({}));
  const columns: Column<Credential>[] = [
    {
      header: "For",
      value: ({ subject }) => subject,
      cell: (credential) => <span className="font-medium">{subjectText(credential)}</span>,
    },
    { header: "Type", value: kindText },
    { header: "Issued by", value: issuerText },
    {
      header: "Expires",
      value: ({ expiresAt }) => expiresAt,
      cell: ({ expiresAt }) => <TimeAgo at={expiresAt} ahead />,
    },
    {
      header: "",
      align: "right",
      cell: (credential) => (
        <ConfirmButton
          label="Revoke"
          title={`Revoke the ${credentialKinds[credential.kind].title} for ${subjectText(credential)}`}
          effect="It stops working at once."
          args={["credentials", "revoke", credential.id]}
          onConfirm={() => client.credentials.revoke.mutate({ id: credential.id })}
        />
      ),
    },
  ];
  return (
    <div className="grid gap-4">
      <ErrorNotice error={list.error} />
      {list.isPending ? (
        <LoadingSkeleton />
      ) : (
        <DataTable
          label="One-time links and enrollment tokens"
          columns={columns}
          rows={list.data?.filter(({ kind }) => kind !== "api-token") ?? []}
          rowKey={({ id }) => id}
          empty="No unused links or enrollment tokens."
        />
      )}
    </div>
  );
}
