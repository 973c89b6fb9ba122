/** User management: invitations, roles, password resets and revoking access. */
import { plural } from "@bulkhead/core/format";
import { clustersText, type RoleId, roles } from "@bulkhead/core/people";
import { Button } from "@bulkhead/ui/button.tsx";
import { CopyBlock } from "@bulkhead/ui/copy.tsx";
import { type Column, DataTable } from "@bulkhead/ui/data-table.tsx";
import { SelectField, TextField } from "@bulkhead/ui/field.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { LoadingSkeleton } from "@bulkhead/ui/page.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import { useMutation, useQuery, useQueryClient } from "@tanstack/react-query";
import { type FormEvent, useState } from "react";
import { ConfirmButton } from "../actions/confirm-button.tsx";
import { ErrorNotice } from "../api/error-notice.tsx";
import { type Inputs, type Outputs, useTRPC, useTRPCClient } from "../api/trpc.ts";
import { ClustersField } from "./clusters-field.tsx";
import { RoleField } from "./role-field.tsx";

type User = Outputs["people"]["list"][number];

function signInMethodsText({ isBlocked, isSuspended, signsInBy }: User): string {
  if (isBlocked) return "blocked";
  return isSuspended ? "suspended: no groups claim" : signsInBy.join(", ").replace("authenticator ", "");
}

export function Users() {
  const [trpc, client] = [useTRPC(), useTRPCClient()];
  const queries = useQueryClient();
  // Refresh everything, because the current user's role may have changed.
  const onSuccess = () => void queries.invalidateQueries();
  const list = useQuery(trpc.people.list.queryOptions());
  const invite = useMutation(trpc.people.invite.mutationOptions({ onSuccess }));
  const reset = useMutation(trpc.people.resetPassword.mutationOptions({ onSuccess }));
  const setRole = useMutation(trpc.people.setRole.mutationOptions({ onSuccess }));
  const unblock = useMutation(trpc.people.unblock.mutationOptions({ onSuccess }));
  const [latest] = [invite, reset, setRole, unblock].sort((a, b) => b.submittedAt - a.submittedAt);
  const columns: Column<User>[] = [
    {
      header: "Name",
      value: ({ name }) => name,
      cell: ({ name }) => <span className="font-medium">{name ?? "–"}</span>,
    },
    { header: "Email address", value: ({ email }) => email },
    {
      header: "Role",
      value: ({ role }) => role,
      cell: ({ email, role, signsInBy }) =>
        signsInBy.includes("password") ? (
          <RoleField
            of={email}
            value={role}
            disabled={setRole.isPending}
            onChange={(next) => setRole.mutate({ email, role: next })}
          />
        ) : (
          roles[role].title
        ),
    },
    {
      header: "Clusters",
      value: clustersText,
      cell: ({ email, role, clusters, signsInBy }) =>
        signsInBy.includes("password") ? (
          <ClustersField
            of={email}
            value={clusters}
            onChange={(next) => setRole.mutate({ email, role, clusters: next })}
          />
        ) : (
          clustersText({ clusters })
        ),
    },
    { header: "Sign-in methods", value: signInMethodsText },
    {
      header: "Last sign-in",
      value: ({ lastSignInAt }) => lastSignInAt,
      cell: ({ lastSignInAt, invitedUntil }) =>
        invitedUntil === null ? (
          <TimeAgo at={lastSignInAt} />
        ) : (
          <>
            invitation expires <TimeAgo at={invitedUntil} ahead />
          </>
        ),
    },
    {
      header: "",
      align: "right",
      cell: ({ email, name, invitedUntil, signsInBy, isBlocked }) =>
        isBlocked ? (
          <Button variant="quiet" size="sm" onClick={() => unblock.mutate({ email })}>
            Unblock
          </Button>
        ) : (
          <span className="inline-flex flex-wrap justify-end gap-x-1">
            {signsInBy.length > 1 ? (
              <ConfirmButton
                label="Reset second factor"
                title={`Reset the second factor of ${name ?? email}`}
                effect={`The passkeys and the authenticator app of ${email} are removed. The password alone works until a new factor is set up.`}
                args={["users", "reset-second-factor", email]}
                onConfirm={() => client.people.resetFactors.mutate({ email })}
              />
            ) : null}
            {signsInBy.includes("password") ? (
              <Button variant="quiet" size="sm" onClick={() => reset.mutate({ email })}>
                Reset password{" "}
              </Button>
            ) : null}
            <ConfirmButton
              label={invitedUntil === null ? "Revoke access" : "Revoke invitation"}
              title={`Revoke the ${invitedUntil === null ? "access" : "invitation"} of ${name ?? email}`}
              effect={
                invitedUntil === null
                  ? `${email} is signed out, and loses access. Their API tokens and unused links stop working.`
                  : `The link for ${email} stops working.`
              }
              args={["users", "end", email]}
              onConfirm={() => client.people.end.mutate({ email })}
            />
          </span>
        ),
    },
  ];
  return (
    <div className="grid gap-4">
      <InviteForm
        busy={invite.isPending}
        onInvite={(input, onSuccess) => invite.mutate(input, { onSuccess })}
      />
      <LinkNotice title={`Send this link to ${invite.variables?.email}`} link={invite.data} />
      <LinkNotice title={`Send this password reset link to ${reset.variables?.email}`} link={reset.data} />
      <ErrorNotice error={latest?.error ?? list.error} />
      {list.isPending ? (
        <LoadingSkeleton />
      ) : (
        <DataTable
          label="Users"
          columns={columns}
          rows={list.data ?? []}
          rowKey={({ email }) => email}
          empty="No users yet."
        />
      )}
    </div>
  );
}

function LinkNotice({ title, link }: { title: string; link: Outputs["people"]["invite"] | undefined }) {
  if (!link) return null;
  return (
    <Notice role="ok" title={title} live>
      <CopyBlock label="One-time link" text={link.url} className="mt-2" />
      <p className="mt-2">
        Copy the link now. It won't be shown again. It works once and expires{" "}
        <TimeAgo at={link.expiresAt} ahead />.
      </p>
    </Notice>
  );
}

function InviteForm({
  busy,
  onInvite,
}: {
  busy: boolean;
  onInvite: (input: Inputs["people"]["invite"], onSuccess: () => void) => void;
}) {
  const [email, setEmail] = useState("");
  const [role, setRole] = useState<RoleId>("viewer");
  const [clusters, setClusters] = useState<string[] | null>(null);
  const [days, setDays] = useState(3);
  const submit = (event: FormEvent) => {
    event.preventDefault();
    onInvite({ email: email.trim(), role, clusters, days }, () => setEmail(""));
  };
  return (
    <form onSubmit={submit} className="flex flex-wrap items-end gap-x-4 gap-y-2">
      <TextField
        className="w-72"
        label="Email address to invite"
        type="email"
        required
        value={email}
        onChange={(event) => setEmail(event.target.value)}
        autoComplete="off"
      />
      <RoleField value={role} onChange={setRole} />
      <ClustersField of="the new user" value={clusters} onChange={setClusters} />
      <SelectField
        label="Expires"
        className="h-9"
        value={days}
        onChange={({ target }) => setDays(Number(target.value))}
      >
        {[1, 3, 7, 30].map((choice) => (
          <option key={choice} value={choice}>
            in {plural(choice, "day")}
          </option>
        ))}
      </SelectField>
      <Button type="submit" className="h-9" disabled={busy}>
        Invite
      </Button>
    </form>
  );
}
