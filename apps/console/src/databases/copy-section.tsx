/** A database's copy on its backup machine. */
import type { DatabaseTarget, RunningCopy } from "@bulkhead/api";
import { serviceId } from "@bulkhead/core/fleet";
import { CopyValue } from "@bulkhead/ui/copy.tsx";
import { Section, SummaryList } from "@bulkhead/ui/page.tsx";
import { useMutation, useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { ActionButton } from "../actions/action-button.tsx";
import { ConfirmButton } from "../actions/confirm-button.tsx";
import { ErrorNotice } from "../api/error-notice.tsx";
import { useTRPC, useTRPCClient } from "../api/trpc.ts";
import { patchPath } from "../paths.ts";
import { TextLink } from "../text-link.tsx";
import type { DatabaseVerb } from "./database-dialog.tsx";
import { localAndUtc } from "./restore-point.tsx";

interface CopySectionProps {
  target: DatabaseTarget;
  onOpen: (verb: DatabaseVerb) => void;
}

export function CopySection({ target, onOpen }: CopySectionProps): ReactNode {
  const { databases } = useTRPCClient();
  const { data, error } = useQuery(
    useTRPC().databases.getCopy.queryOptions(target, { refetchInterval: 3_000 }),
  );
  const id = serviceId(target.cluster, target.group);
  const actions = data?.copy ? (
    <div className="flex flex-wrap gap-2">
      <ActionButton needs="deploy" size="sm" onClick={() => onOpen("recover")}>
        Recover data
      </ActionButton>
      <ConfirmButton
        needs="deploy"
        label="Remove the copy"
        title={`Remove the copy of ${id}`}
        effect="Its clients are disconnected, and every change that was made in it is lost."
        args={["database", "copy", id, "--remove"]}
        onConfirm={() => databases.removeCopy.mutate(target)}
      />
    </div>
  ) : (
    <ActionButton
      needs="deploy"
      size="sm"
      blockedBy={data?.runningJob && "Wait for the running job."}
      onClick={() => onOpen("copy")}
    >
      Start a copy
    </ActionButton>
  );
  return (
    <Section title="Copy" actions={actions}>
      <ErrorNotice error={error} />
      {data?.copy ? (
        <Running key={data.copy.expiresAt} target={target} copy={data.copy} />
      ) : data?.runningJob ? (
        <TextLink href={patchPath(data.runningJob)}>A copy is being made. View the job</TextLink>
      ) : (
        <p className="text-muted">
          {data?.isKnown === false
            ? "The backup machine doesn't say whether it has a copy."
            : "To get a dropped table back, or for tests, start a copy from any restorable time."}
        </p>
      )}
    </Section>
  );
}

function Running({ target, copy }: { target: DatabaseTarget; copy: RunningCopy }): ReactNode {
  // The cache would keep the password after the page has closed.
  const login = useMutation(useTRPC().databases.copyLogin.mutationOptions({ gcTime: 0 }));
  const uri = login.data ? (
    <CopyValue value={login.data.uri} />
  ) : (
    <ActionButton needs="deploy" size="sm" onClick={() => login.mutate(target)}>
      Show the connection string
    </ActionButton>
  );
  return (
    <div className="grid grid-cols-1 gap-4">
      <SummaryList
        items={[
          { term: "Data as of", value: copy.at === null ? "The end of the archive" : localAndUtc(copy.at) },
          ...(copy.lastCommitAt === null
            ? []
            : [{ term: "Last commit", value: localAndUtc(copy.lastCommitAt) }]),
          { term: "Expires", value: localAndUtc(copy.expiresAt) },
          { term: "Connection string", value: uri },
        ]}
      />
      <ErrorNotice error={login.error} />
    </div>
  );
}
