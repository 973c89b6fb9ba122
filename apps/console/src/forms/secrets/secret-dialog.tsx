/** The dialog that stores a new secret, or a new value of one. */
import type { SecretView } from "@bulkhead/api";
import { formatList } from "@bulkhead/core/fleet";
import { secretNamePattern } from "@bulkhead/core/secrets";
import { Button } from "@bulkhead/ui/button.tsx";
import { Dialog } from "@bulkhead/ui/dialog.tsx";
import { TextField } from "@bulkhead/ui/field.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { useMutation, useQueryClient } from "@tanstack/react-query";
import { type FormEvent, type ReactNode, useState } from "react";
import { ErrorNotice } from "../../api/error-notice.tsx";
import { useTRPC } from "../../api/trpc.ts";
import { deploymentEffect } from "./secret-text.ts";
import { useSecrets } from "./use-secrets.ts";

interface SecretDialogProps {
  title: string;
  /** Null for the whole fleet. */
  cluster: string | null;
  /** Fixes the name. An existing secret of that name is replaced. */
  name?: string;
  suggestedName?: string;
  /** Names that a new secret must not override. */
  taken?: ReadonlyMap<string, unknown>;
  /** An existing secret to continue with, in which case nothing is stored. */
  chosen?: SecretView | undefined;
  blockedBy?: string | null;
  onDone?: (secret: SecretView) => void;
  onClose: () => void;
  /** Fields above the name. */
  children?: ReactNode;
}

export function SecretDialog(props: SecretDialogProps) {
  const { cluster, chosen, onClose } = props;
  const trpc = useTRPC();
  const queries = useQueryClient();
  const [typedName, setName] = useState<string | null>(null);
  const [value, setValue] = useState("");
  const [again, setAgain] = useState("");
  const [isSubmitted, setSubmitted] = useState(false);
  const name = props.name ?? (typedName ?? props.suggestedName ?? "").trim();
  const secrets = useSecrets();
  const existing = secrets.data?.find(
    (each) => each.name === name && each.cluster === (cluster?.toLowerCase() ?? null),
  );
  const finish = (secret: SecretView) => {
    props.onDone?.(secret);
    onClose();
  };
  const store = useMutation(
    trpc.secrets.set.mutationOptions({
      // The cache would keep the value after the dialog has closed.
      gcTime: 0,
      onSuccess: (secret) => {
        finish(secret);
        void queries.invalidateQueries({ queryKey: trpc.secrets.list.queryKey() });
      },
    }),
  );
  const errors = {
    name: props.name === undefined ? nameError(name, Boolean(existing ?? props.taken?.has(name))) : null,
    value: value === "" ? "Enter the value." : null,
    again: again === value ? null : "The values do not match.",
  };
  const shown = isSubmitted ? errors : null;
  // Without the list, a new secret could overwrite one of the same name.
  const blockedBy = props.blockedBy ?? (secrets.data ? null : "The list of secrets has not loaded.");
  const submit = (event: FormEvent) => {
    event.preventDefault();
    // React passes the event through the portal, to the form that opened this dialog.
    event.stopPropagation();
    if (blockedBy || store.isPending) return;
    setSubmitted(true);
    if (chosen) finish(chosen);
    else if (!Object.values(errors).some(Boolean)) store.mutate({ name, cluster, value });
  };
  const users = props.name === undefined ? [] : (existing?.usedBy ?? []).map((use) => use.cluster);
  return (
    <Dialog
      open
      onClose={onClose}
      title={props.title}
      lead="The controller stores the value and never shows it again. The fleet file has only the name."
    >
      <form className="grid gap-4" onSubmit={submit}>
        {props.children}
        {chosen || props.name !== undefined ? null : (
          <TextField
            label="Secret name"
            mono
            autoComplete="off"
            spellCheck={false}
            value={typedName ?? props.suggestedName ?? ""}
            onChange={({ target }) => setName(target.value)}
            error={shown?.name}
          />
        )}
        {chosen ? null : (
          <>
            <ValueField label="Value" value={value} onChange={setValue} error={shown?.value} />
            <ValueField label="Confirm value" value={again} onChange={setAgain} error={shown?.again} />
          </>
        )}
        {users.length > 0 ? (
          <Notice role="warn" title={`The nodes of ${formatList(users)} keep the old value until you deploy`}>
            {deploymentEffect}
          </Notice>
        ) : null}
        <ErrorNotice error={store.error ?? secrets.error} />
        <div className="flex flex-wrap justify-end gap-2">
          <Button onClick={onClose}>Cancel</Button>
          <Button type="submit" variant="primary" disabled={store.isPending} blockedBy={blockedBy}>
            {chosen ? "Use secret" : "Store secret"}
          </Button>
        </div>
      </form>
    </Dialog>
  );
}

function nameError(name: string, isTaken: boolean): string | null {
  if (isTaken) return `${name} already exists. Choose another name, or replace its value.`;
  return secretNamePattern.test(name)
    ? null
    : "Start with a letter, and use up to 63 letters, digits, dots, hyphens and underscores.";
}

interface ValueFieldProps {
  label: string;
  value: string;
  error: string | null | undefined;
  onChange: (value: string) => void;
}

function ValueField({ onChange, ...field }: ValueFieldProps) {
  const [isMultiline, setMultiline] = useState(false);
  return (
    <TextField
      {...field}
      type="password"
      autoComplete="new-password"
      error={isMultiline ? "A secret is one line. Keep a key file on the nodes instead." : field.error}
      onChange={({ target }) => {
        setMultiline(false);
        onChange(target.value);
      }}
      // The browser would silently join the lines, and the hidden value would be wrong.
      onPaste={(event) => {
        if (!/[\r\n]/.test(event.clipboardData.getData("text").trim())) return;
        event.preventDefault();
        setMultiline(true);
      }}
    />
  );
}
