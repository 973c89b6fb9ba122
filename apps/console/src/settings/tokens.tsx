/** Creates, lists and revokes API tokens. A new token is shown only once. */
import { clustersText, issuerText, type RoleId, roles } from "@bulkhead/core/people";
import { Button } from "@bulkhead/ui/button.tsx";
import { CopyBlock } from "@bulkhead/ui/copy.tsx";
import { type Column, DataTable } from "@bulkhead/ui/data-table.tsx";
import { SelectField, TextField } from "@bulkhead/ui/field.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { LoadingSkeleton } from "@bulkhead/ui/page.tsx";
import { TimeAgo, useNow } from "@bulkhead/ui/time-ago.tsx";
import { useMutation, useQuery } from "@tanstack/react-query";
import { type FormEvent, useState } from "react";
import { ConfirmButton } from "../actions/confirm-button.tsx";
import { ErrorNotice } from "../api/error-notice.tsx";
import { type Inputs, type Outputs, useTRPC, useTRPCClient } from "../api/trpc.ts";
import { ClustersField } from "./clusters-field.tsx";
import { RoleField } from "./role-field.tsx";

type Token = Outputs["tokens"]["list"][number];

export function Tokens() {
  const [trpc, client] = [useTRPC(), useTRPCClient()];
  const list = useQuery(trpc.tokens.list.queryOptions());
  const create = useMutation(trpc.tokens.create.mutationOptions({ onSuccess: () => void list.refetch() }));
  const columns: Column<Token>[] = [
    {
      header: "Name",
      value: (token) => token.name,
      cell: (token) => <span className="font-medium">{token.name}</span>,
    },
    { header: "Role", value: (token) => roles[token.role].title },
    { header: "Clusters", value: clustersText },
    { header: "Issued by", value: issuerText },
    {
      header: "Created",
      value: (token) => token.createdAt,
      cell: (token) => <TimeAgo at={token.createdAt} />,
    },
    {
      header: "Last used",
      value: (token) => token.lastUsedAt,
      cell: (token) => <TimeAgo at={token.lastUsedAt} />,
    },
    {
      header: "Expires",
      value: (token) => token.expiresAt,
      cell: (token) => <Expiry at={token.expiresAt} />,
    },
    {
      header: "",
      align: "right",
      cell: (token) => (
        <ConfirmButton
          label="Revoke"
          title={`Revoke API token ${token.name}`}
          effect="Every script and command line that uses this token loses access."
          args={["credentials", "revoke", token.id]}
          onConfirm={() => client.tokens.revoke.mutate({ id: token.id })}
        />
      ),
    },
  ];
  return (
    <div className="grid gap-4">
      <NewTokenForm
        busy={create.isPending}
        onCreate={(input, onSuccess) => create.mutate(input, { onSuccess })}
      />
      {create.data ? (
        <Notice role="ok" title="Copy this token now. It won't be shown again." live>
          <CopyBlock label="API token" text={create.data.token} className="mt-2" />
          <p className="mt-2">
            Send it as <span className="font-mono text-[12.5px]">Authorization: Bearer TOKEN</span>. Keep it
            secret, like a password.
          </p>
        </Notice>
      ) : null}
      <ErrorNotice error={create.error ?? list.error} />
      {list.isPending ? (
        <LoadingSkeleton />
      ) : (
        <DataTable
          label="API tokens"
          columns={columns}
          rows={list.data ?? []}
          rowKey={(token) => token.id}
          empty="No API tokens yet. Create one to use the bulkhead CLI from another machine."
        />
      )}
    </div>
  );
}

function Expiry({ at }: { at: number | null }) {
  const now = useNow();
  if (at === null) return "never";
  return at <= now ? "expired" : <TimeAgo at={at} ahead />;
}

const expiryOptions: readonly { days: number | null; label: string }[] = [
  { days: 30, label: "in 30 days" },
  { days: 90, label: "in 90 days" },
  { days: 365, label: "in a year" },
  { days: null, label: "never" },
];

function NewTokenForm({
  busy,
  onCreate,
}: {
  busy: boolean;
  onCreate: (input: Inputs["tokens"]["create"], onSuccess: () => void) => void;
}) {
  const [name, setName] = useState("");
  const [role, setRole] = useState<RoleId>("viewer");
  const [clusters, setClusters] = useState<string[] | null>(null);
  const [end, setEnd] = useState(1);
  const submit = (event: FormEvent) => {
    event.preventDefault();
    if (name.trim() === "") return;
    onCreate({ name: name.trim(), role, clusters, days: expiryOptions[end]?.days ?? null }, () =>
      setName(""),
    );
  };
  return (
    <form onSubmit={submit} className="flex flex-wrap items-end gap-x-4 gap-y-2">
      <TextField
        className="w-72"
        label="Token name"
        placeholder="nightly backup"
        value={name}
        onChange={(event) => setName(event.target.value)}
        maxLength={100}
        autoComplete="off"
      />
      <RoleField value={role} onChange={setRole} />
      <ClustersField of="the new token" value={clusters} onChange={setClusters} />
      <SelectField
        label="Expires"
        className="h-9"
        value={end}
        onChange={(event) => setEnd(Number(event.target.value))}
      >
        {expiryOptions.map(({ label }, i) => (
          <option key={label} value={i}>
            {label}
          </option>
        ))}
      </SelectField>
      <Button
        type="submit"
        className="h-9"
        disabled={busy}
        blockedBy={name.trim() === "" ? "Enter a name that describes where the token is used." : null}
      >
        Create token
      </Button>
    </form>
  );
}
