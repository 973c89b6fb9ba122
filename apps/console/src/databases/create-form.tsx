/** Creates a database with its user, and shows the connection string once. */
import { serviceId, shellWord } from "@bulkhead/core/fleet";
import { databaseNameHint, databaseNamePattern } from "@bulkhead/core/mscs";
import { TextField } from "@bulkhead/ui/field.tsx";
import { useMutation } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { ActionForm } from "../actions/action-form.tsx";
import { harmless } from "../actions/effect.ts";
import { useTRPC } from "../api/trpc.ts";
import type { DatabaseFormProps } from "./job-form.tsx";
import { NewLogin, useKeepOpen } from "./new-login.tsx";

export function CreateForm({ target, onClose }: DatabaseFormProps): ReactNode {
  const [typed, setTyped] = useState("");
  const [isForReplication, setForReplication] = useState(false);
  // The cache would keep the password after the dialog has closed.
  const create = useMutation(useTRPC().databases.create.mutationOptions({ gcTime: 0 }));
  const name = typed.trim();
  useKeepOpen(create.isPending || create.isSuccess);
  if (create.data) return <NewLogin name={name} login={create.data} target={target} onClose={onClose} />;
  const id = serviceId(target.cluster, target.group);
  const created = isForReplication
    ? "a user that may replicate"
    : "a database and its owner, both with this name";
  return (
    <ActionForm
      lines={[harmless(`This creates ${created}. The user's password is generated, and shown once.`)]}
      shell={`bulkhead database create ${shellWord(id)} ${shellWord(name || "NAME")}${isForReplication ? " --replication" : ""}`}
      button={isForReplication ? "Create user" : "Create database"}
      waiting="Creating"
      command={create}
      onSend={() => create.mutate({ ...target, name, isForReplication })}
      onClose={onClose}
    >
      <TextField
        label="Name"
        mono
        required
        error={name === "" || databaseNamePattern.test(name) ? null : databaseNameHint}
        autoComplete="off"
        spellCheck={false}
        value={typed}
        readOnly={create.isPending}
        onChange={(event) => setTyped(event.target.value)}
      />
      <label className="flex items-center gap-2 text-dense font-medium">
        <input
          type="checkbox"
          checked={isForReplication}
          onChange={(event) => setForReplication(event.target.checked)}
          className="size-4 accent-ink"
        />
        Only a user, for a follower at another site
      </label>
    </ActionForm>
  );
}
