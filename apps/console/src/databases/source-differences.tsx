/** The differences from the source, with a button that declares the source's settings. */
import type { CutoverPlan, DatabaseTarget } from "@bulkhead/api";
import { hasCarryOver, withCarryOver } from "@bulkhead/core/draft/database-edits";
import { formatList, serviceId } from "@bulkhead/core/fleet";
import { readFleetData, withFleetData } from "@bulkhead/spec/document";
import { Button } from "@bulkhead/ui/button.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { ErrorNotice } from "../api/error-notice.tsx";
import { useTRPCClient } from "../api/trpc.ts";
import { useAddToDraft } from "../fleet-file/use-add-to-draft.ts";

export function SourceDifferences({ target }: { target: DatabaseTarget }): ReactNode {
  const { databases } = useTRPCClient();
  const { data: plan, error } = useQuery({
    queryKey: ["planCutover", target.cluster, target.group],
    queryFn: () => databases.planCutover.mutate(target),
    gcTime: 0,
    retry: false,
  });
  if (error) return <ErrorNotice error={error} />;
  if (!plan) return <p className="text-dense text-muted">Comparing the pair with its source.</p>;
  return (
    <>
      {hasCarryOver(plan) ? <CarryOver target={target} plan={plan} /> : null}
      {plan.findings.map(({ isError, message, fix }) => (
        <Notice key={message} role={isError ? "bad" : "warn"} title={message}>
          {fix}
        </Notice>
      ))}
    </>
  );
}

function CarryOver({ target, plan }: { target: DatabaseTarget; plan: CutoverPlan }): ReactNode {
  const addToDraft = useAddToDraft();
  const names = Object.keys(plan.settings);
  const add = (): void =>
    addToDraft(`Carry over the source's settings to ${serviceId(target.cluster, target.group)}`, (yaml) =>
      withFleetData(yaml, withCarryOver(readFleetData(yaml), target, plan)),
    );
  return (
    <Notice
      role="bad"
      title="Deploy the source's settings before you stop it."
      action={<Button onClick={add}>Add to draft</Button>}
    >
      {names.length > 0 ? <p>The pair lacks the source's values of {formatList(names)}.</p> : null}
      {plan.clients ? <p>The pair would refuse the passwords that the source stores as MD5.</p> : null}
    </Notice>
  );
}
