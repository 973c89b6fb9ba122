/** Lists the named secrets with where they are deployed, and adds, replaces and removes them. */
import type { SecretView } from "@bulkhead/api";
import { keysOfAll, type PlainMap } from "@bulkhead/core/draft/plain-data";
import { formatList } from "@bulkhead/core/fleet";
import { tryReadFleetData } from "@bulkhead/spec/document";
import { Button } from "@bulkhead/ui/button.tsx";
import { type Column, DataTable } from "@bulkhead/ui/data-table.tsx";
import { ChoiceField } from "@bulkhead/ui/field.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { LoadingSkeleton } from "@bulkhead/ui/page.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import { useMemo, useState } from "react";
import { ActionLink } from "../actions/action-link.tsx";
import { ConfirmButton } from "../actions/confirm-button.tsx";
import { ErrorNotice } from "../api/error-notice.tsx";
import { useTRPCClient } from "../api/trpc.ts";
import { useMe } from "../auth/role.ts";
import { useDraft } from "../fleet-file/use-draft.ts";
import { useFleetFile } from "../fleet-file/use-fleet-file.ts";
import { SecretDialog } from "../forms/secrets/secret-dialog.tsx";
import { deploymentEffect, pendingText, placesUsing } from "../forms/secrets/secret-text.ts";
import { useSecrets } from "../forms/secrets/use-secrets.ts";
import { draftPath } from "../paths.ts";

const keyOf = ({ cluster, name }: SecretView): string => `${cluster ?? ""}/${name}`;
const scopeText = ({ cluster }: SecretView): string => cluster ?? "Whole fleet";

function useFileData(yaml = ""): PlainMap {
  return useMemo(() => tryReadFleetData(yaml) ?? {}, [yaml]);
}

export function SecretList() {
  const list = useSecrets();
  const deployed = useFileData(useFleetFile().data?.yaml);
  const draft = useFileData(useDraft().draft?.yaml);
  const client = useTRPCClient();
  const [editing, setEditing] = useState<SecretView | "new" | null>(null);
  const close = () => setEditing(null);
  const columns: Column<SecretView>[] = [
    {
      header: "Name",
      value: ({ name }) => name,
      cell: ({ name }) => <span className="font-medium">{name}</span>,
    },
    { header: "Available to", value: scopeText },
    { header: "Deployed in", cell: (secret) => <Uses secret={secret} deployed={deployed} /> },
    { header: "Version", value: ({ version }) => version, cell: ({ version }) => version },
    {
      header: "Last set",
      value: ({ setAt }) => setAt,
      cell: ({ setAt, setBy }) => (
        <>
          <TimeAgo at={setAt} /> by {setBy}
        </>
      ),
    },
    {
      header: "",
      align: "right",
      cell: (secret) => (
        <>
          <Button variant="quiet" size="sm" onClick={() => setEditing(secret)}>
            Replace value
          </Button>
          <ConfirmButton
            label="Remove"
            title={`Remove secret ${secret.name}`}
            effect="Its value is deleted, and cannot be recovered."
            args={[
              "secrets",
              "remove",
              secret.name,
              ...(secret.cluster ? ["--cluster", secret.cluster] : []),
            ]}
            blockedBy={
              secret.usedBy.length > 0 ? "It is deployed. Remove its uses and apply that first." : null
            }
            onConfirm={() => client.secrets.remove.mutate({ name: secret.name, cluster: secret.cluster })}
          />
        </>
      ),
    },
  ];
  const pending = (list.data ?? []).flatMap((secret) => pendingText(secret) ?? []);
  return (
    <div className="grid grid-cols-[minmax(0,1fr)] gap-4">
      <Button className="justify-self-start" onClick={() => setEditing("new")}>
        Add secret
      </Button>
      {pending.length > 0 ? (
        <Notice
          role="warn"
          title={pending.join(". ")}
          action={
            <ActionLink needs="deploy" size="sm" href={draftPath}>
              Plan a deployment
            </ActionLink>
          }
        >
          {deploymentEffect}
        </Notice>
      ) : null}
      <ErrorNotice error={list.error} />
      {list.isPending ? (
        <LoadingSkeleton />
      ) : (
        <DataTable
          label="Secrets"
          columns={columns}
          rows={list.data ?? []}
          rowKey={keyOf}
          empty="No secrets yet. Add one here, or in the form of a fence device, resource, probe or hook."
        />
      )}
      {editing === "new" ? (
        <NewSecret
          clusters={keysOfAll(deployed["wlbs"], deployed["mscs"], draft["wlbs"], draft["mscs"])}
          onClose={close}
        />
      ) : editing ? (
        <SecretDialog
          title={`Replace the value of ${editing.name}`}
          name={editing.name}
          cluster={editing.cluster}
          onClose={close}
        />
      ) : null}
    </div>
  );
}

function Uses({ secret, deployed }: { secret: SecretView; deployed: PlainMap }) {
  if (secret.usedBy.length === 0) return <span className="text-muted">not deployed</span>;
  return secret.usedBy.map(({ cluster, version }) => (
    <p key={`${cluster} ${version}`}>
      {[cluster, formatList(placesUsing(deployed, cluster, secret.name))].filter(Boolean).join(": ")}
      {version === secret.version ? "" : ` (still version ${version})`}
    </p>
  ));
}

function NewSecret({ clusters, onClose }: { clusters: readonly string[]; onClose: () => void }) {
  const limit = useMe()?.clusters ?? null;
  const scopes = limit ?? ["", ...clusters];
  const [scope, setScope] = useState(scopes[0] ?? "");
  return (
    <SecretDialog title="Add secret" cluster={scope || null} onClose={onClose}>
      <ChoiceField
        label="Available to"
        help="A cluster's admins can read its secrets on the nodes. Its own secret overrides a fleet-wide one of the same name."
        value={scope}
        onChange={({ target }) => setScope(target.value)}
      >
        {scopes.map((each) => (
          <option key={each} value={each}>
            {each || "Whole fleet"}
          </option>
        ))}
      </ChoiceField>
    </SecretDialog>
  );
}
