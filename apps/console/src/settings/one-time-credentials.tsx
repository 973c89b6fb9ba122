/** Lists and revokes unused invitations, password reset links and enrollment tokens. */
import { type Credential, credentialKinds, grantText, issuerText, subjectText } from "@bulkhead/core/people";
import { type Column, DataTable } from "@bulkhead/ui/data-table.tsx";
import { LoadingSkeleton } from "@bulkhead/ui/page.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import { useMutation, useQuery, useQueryClient } from "@tanstack/react-query";
import { ErrorNotice } from "../api/error-notice.tsx";
import { useTRPC } from "../api/trpc.ts";
import { ConfirmButton } from "./confirm-button.tsx";

const kindText = ({ kind, grant }: Credential): string =>
  `${credentialKinds[kind].title}${grant ? ` as ${grantText(grant)}` : ""}`;

export function OneTimeCredentials() {
  const trpc = useTRPC();
  const queries = useQueryClient();
  const list = useQuery(trpc.credentials.list.queryOptions({}));
  // Refresh everything: invitations also appear under Users, and a failure means this list is stale.
  const onSettled = () => void queries.invalidateQueries();
  const revoke = useMutation(trpc.credentials.revoke.mutationOptions({ onSettled }));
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
      cell: ({ id, subject }) => (
        <ConfirmButton label="Revoke" name={subject} onConfirm={() => revoke.mutate({ id })} />
      ),
    },
  ];
  return (
    <div className="grid gap-4">
      <ErrorNotice error={revoke.error ?? list.error} />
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
