/** Checks an enrolled machine against a cluster's hosts, and adds it to the draft. The draft's plan follows. */
import { type HostRequest, machinesToCompare, proposeHost } from "@bulkhead/core/proposal";
import { Button } from "@bulkhead/ui/button.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { LoadingSkeleton, Page } from "@bulkhead/ui/page.tsx";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { ActionButton } from "../actions/action-button.tsx";
import { ErrorNotice } from "../api/error-notice.tsx";
import { useTRPC } from "../api/trpc.ts";
import { useOpenedDraft } from "../forms/form-page.tsx";
import { useEdits } from "../forms/use-edits.tsx";
import { draftPath } from "../paths.ts";

export function AddHost(request: HostRequest): ReactNode {
  const { file, machines } = useOpenedDraft();
  const { add, notices } = useEdits();
  const names = machinesToCompare({ file, machines }, request);
  const {
    data: surveys,
    error,
    refetch,
    isFetching,
  } = useQuery(useTRPC().nodes.survey.queryOptions({ names }, { gcTime: 0, staleTime: Infinity }));
  const result = surveys && proposeHost({ file, machines, surveys }, request);
  return (
    <Page
      title={`Add ${request.name} to ${request.cluster ?? "a cluster"}`}
      lead="It takes a share of the new clients. Open connections stay where they are."
    >
      <div className="grid max-w-3xl justify-items-start gap-4">
        <ErrorNotice error={error} />
        {!result && !error ? <LoadingSkeleton label="Asking the machines" /> : null}
        {result && "answer" in result ? (
          <>
            <Notice role="warn" title={result.message} live />
            <Button disabled={isFetching} onClick={() => void refetch()}>
              Check again
            </Button>
          </>
        ) : null}
        {result && "file" in result ? (
          <>
            <Notice role="ok" title={`${request.name} listens on the same ports as the other hosts.`} live />
            {notices}
            <ActionButton
              needs="deploy"
              variant="primary"
              onClick={() => add(() => result, `${draftPath}&propose`)}
            >
              Show the plan
            </ActionButton>
          </>
        ) : null}
      </div>
    </Page>
  );
}
