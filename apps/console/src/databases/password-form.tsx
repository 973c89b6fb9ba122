/** Gives a user a new password, and follows its way through the application's hosts. */
import { serviceId, shellWord } from "@bulkhead/core/fleet";
import { passwordEffects } from "@bulkhead/core/mscs/database-text";
import { connectionSecretName } from "@bulkhead/core/secrets";
import { TextField } from "@bulkhead/ui/field.tsx";
import { useMutation, useQuery } from "@tanstack/react-query";
import { type ReactNode, useId, useState } from "react";
import { ActionForm } from "../actions/action-form.tsx";
import { disruptive } from "../actions/effect.ts";
import { useTRPC } from "../api/trpc.ts";
import { JobPanel } from "../jobs/job-panel.tsx";
import { useRefreshJobs } from "../jobs/use-job.ts";
import type { DatabaseFormProps } from "./job-form.tsx";
import { NewLogin, useKeepOpen } from "./new-login.tsx";

export function PasswordForm(props: DatabaseFormProps): ReactNode {
  const { target, onClose } = props;
  const [trpc, listId] = [useTRPC(), useId()];
  const [typed, setTyped] = useState("");
  const owners = useQuery(trpc.databases.get.queryOptions(target)).data?.connections.map(({ user }) => user);
  const secrets = useQuery(trpc.secrets.list.queryOptions()).data;
  // The cache would keep the password after the dialog has closed.
  const change = useMutation(
    trpc.databases.changePassword.mutationOptions({ gcTime: 0, onSettled: useRefreshJobs() }),
  );
  useKeepOpen(change.isPending || change.isSuccess);
  const name = typed.trim();
  if (change.data)
    return (
      <NewLogin
        {...props}
        name={name}
        login={change.data}
        progress={change.data.job && <JobPanel id={change.data.job.id} />}
      />
    );
  const secret = connectionSecretName(target.cluster, target.group, name);
  const uses = secrets?.find((one) => one.name === secret && one.cluster === null)?.usedBy ?? [];
  const effects =
    name === "" || !secrets
      ? []
      : passwordEffects(
          name,
          uses.map(({ cluster }) => cluster),
        );
  return (
    <ActionForm
      lines={effects.map((text) => disruptive(text))}
      shell={`bulkhead database password ${shellWord(serviceId(target.cluster, target.group))} ${shellWord(name || "USER")}`}
      button="Change password"
      waiting="Changing"
      command={change}
      onSend={() => change.mutate({ ...target, name })}
      onClose={onClose}
    >
      <TextField
        label="User"
        mono
        required
        list={listId}
        autoComplete="off"
        spellCheck={false}
        value={typed}
        readOnly={change.isPending}
        onChange={(event) => setTyped(event.target.value)}
      />
      <datalist id={listId}>
        {[...new Set(owners)].map((owner) => (
          <option key={owner} value={owner} />
        ))}
      </datalist>
    </ActionForm>
  );
}
