/** Configures the OpenID Connect provider and its group-to-role mappings. */
import type { SignInSettings } from "@bulkhead/api";
import { type GroupRole, providerDefaults } from "@bulkhead/core/people";
import { Button } from "@bulkhead/ui/button.tsx";
import { cn } from "@bulkhead/ui/cn.ts";
import { CopyBlock } from "@bulkhead/ui/copy.tsx";
import { Dialog } from "@bulkhead/ui/dialog.tsx";
import { inputStyles, TextField } from "@bulkhead/ui/field.tsx";
import { useMutation } from "@tanstack/react-query";
import { ArrowUp, X } from "lucide-react";
import { type ChangeEvent, type FormEvent, useState } from "react";
import { ErrorNotice } from "../api/error-notice.tsx";
import { useTRPC } from "../api/trpc.ts";
import { ClustersField } from "./clusters-field.tsx";
import { RoleField } from "./role-field.tsx";

const newMapping: GroupRole = { group: "", role: "viewer", clusters: null };
const emptySettings = {
  ...providerDefaults,
  issuer: "",
  clientId: "",
  clientSecret: "",
  groups: [newMapping],
};

export function ProviderDialog({
  provider,
  redirectUri,
  onClose,
}: SignInSettings & { onClose: (warning: string | null) => void }) {
  const save = useMutation(
    useTRPC().signIn.setProvider.mutationOptions({ onSuccess: ({ warning }) => onClose(warning) }),
  );
  const [draft, setDraft] = useState({ ...emptySettings, ...provider });
  const text = (name: Exclude<keyof typeof draft, "groups" | "asksAgain">) => ({
    value: draft[name],
    onChange: ({ target }: ChangeEvent<HTMLInputElement>) => setDraft({ ...draft, [name]: target.value }),
    required: true,
    autoComplete: "off",
  });
  const submit = (event: FormEvent) => {
    event.preventDefault();
    const groups = draft.groups.map((line) => ({ ...line, clusters: line.clusters && [...line.clusters] }));
    save.mutate({ ...draft, groups, clientSecret: draft.clientSecret || undefined });
  };
  const isSame = provider?.issuer === draft.issuer;
  return (
    <Dialog
      open
      onClose={() => onClose(null)}
      width="lg"
      title="Single sign-on"
      lead="Register a web client with your OpenID Connect provider, using this redirect URI."
    >
      <form onSubmit={submit} className="grid gap-4">
        <CopyBlock label="Redirect URI" text={redirectUri} />
        <div className="grid items-start gap-x-4 gap-y-3 sm:grid-cols-2">
          <TextField
            label="Issuer"
            type="url"
            placeholder="https://id.example.org/realms/staff"
            help={
              provider && !isSame
                ? "Users of the previous provider will lose their sessions and tokens."
                : null
            }
            {...text("issuer")}
          />
          <TextField label="Display name" {...text("name")} />
          <TextField label="Client ID" {...text("clientId")} />
          <TextField
            label="Client secret"
            type="password"
            {...text("clientSecret")}
            autoComplete="new-password"
            required={!isSame}
            placeholder={isSame ? "unchanged" : ""}
          />
          <TextField label="Scopes" {...text("scopes")} />
          <TextField label="Groups claim" {...text("groupsClaim")} />
        </div>
        <GroupMappings lines={draft.groups} onChange={(groups) => setDraft({ ...draft, groups })} />
        <label className="flex items-center gap-2">
          <input
            type="checkbox"
            checked={draft.asksAgain}
            onChange={({ target }) => setDraft({ ...draft, asksAgain: target.checked })}
          />
          Require users to sign in again before they stop a service or change access
        </label>
        <ErrorNotice error={save.error} />
        <Button type="submit" variant="primary" className="justify-self-end" disabled={save.isPending}>
          {save.isPending ? "Contacting provider" : "Save"}
        </Button>
      </form>
    </Dialog>
  );
}

function GroupMappings({ lines, onChange }: { lines: GroupRole[]; onChange: (lines: GroupRole[]) => void }) {
  return (
    <fieldset className="grid gap-2">
      <legend className="text-dense font-medium">Group mappings</legend>
      <p className="text-dense text-muted">
        The first matching group determines the role. Users who match no group cannot sign in.
      </p>
      {lines.map((line, at) => {
        const of = `group ${at + 1}`;
        const set = (part: Partial<GroupRole>) => onChange(lines.with(at, { ...line, ...part }));
        const others = lines.toSpliced(at, 1);
        return (
          <div key={of} className="flex flex-wrap items-center gap-2">
            <input
              aria-label={`Name of ${of}`}
              required
              className={cn(inputStyles, "h-8 w-40 flex-1")}
              value={line.group}
              onChange={({ target }) => set({ group: target.value })}
            />
            <RoleField of={of} value={line.role} onChange={(role) => set({ role })} />
            <ClustersField of={of} value={line.clusters} onChange={(clusters) => set({ clusters })} />
            <Button
              variant="quiet"
              size="sm"
              aria-label={`Move ${of} up`}
              disabled={at === 0}
              onClick={() => onChange(others.toSpliced(at - 1, 0, line))}
            >
              <ArrowUp aria-hidden />
            </Button>
            <Button
              variant="quiet"
              size="sm"
              aria-label={`Remove ${of}`}
              disabled={others.length === 0}
              onClick={() => onChange(others)}
            >
              <X aria-hidden />
            </Button>
          </div>
        );
      })}
      <Button size="sm" className="justify-self-start" onClick={() => onChange([...lines, newMapping])}>
        Add group
      </Button>
    </fieldset>
  );
}
