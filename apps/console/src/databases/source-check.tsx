/** Checks a source before its copy. That works while the database still serves, so a refusal costs no downtime. */
import type { DatabaseTarget } from "@bulkhead/api";
import { Button } from "@bulkhead/ui/button.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { useMutation } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { ErrorNotice } from "../api/error-notice.tsx";
import { useTRPC } from "../api/trpc.ts";

export function SourceCheck({ target }: { target: DatabaseTarget }): ReactNode {
  const check = useMutation(useTRPC().databases.planFollow.mutationOptions());
  return (
    <>
      <Button className="justify-self-start" disabled={check.isPending} onClick={() => check.mutate(target)}>
        {check.isPending ? "Checking the source" : "Check the source"}
      </Button>
      {check.isSuccess ? <Notice role="ok" title="Both nodes can copy the source." live /> : null}
      <ErrorNotice error={check.error} />
    </>
  );
}
