/** What shows that nothing is missing from the audit log: its targets, the controller's own check, and how to check without it. */
import { count } from "@bulkhead/core/format";
import { buttonLook } from "@bulkhead/ui/button-look.ts";
import { CopyBlock } from "@bulkhead/ui/copy.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { Page, Section, Waiting } from "@bulkhead/ui/page.tsx";
import { useMutation, useQuery } from "@tanstack/react-query";
import { ActButton } from "../acts/act-button.tsx";
import { TroubleNotice } from "../api/trouble-notice.tsx";
import { useTRPC } from "../api/trpc.ts";
import { Link } from "../link.tsx";
import { auditVerifyLine } from "../states/cli.ts";
import { LogFault } from "./log-troubles.tsx";
import { Targets } from "./targets.tsx";

const refreshMs = 5_000;

export function ProofPage() {
  const trpc = useTRPC();
  const head = useQuery(trpc.audit.head.queryOptions(undefined, { refetchInterval: refreshMs }));
  const integrity = useQuery(trpc.audit.integrity.queryOptions());
  const check = useMutation(trpc.audit.check.mutationOptions({ onSuccess: () => integrity.refetch() }));
  const acceptedSeq = integrity.data?.acceptedSeq;
  return (
    <Page
      title="Targets and checks"
      lead="Copies and signed checkpoints elsewhere reveal an audit log that was cut off or rewritten."
      actions={
        <Link href="/audit" className={buttonLook()}>
          Back to the log
        </Link>
      }
    >
      <LogFault />
      <TroubleNotice error={head.error ?? check.error} />
      {head.data ? <Targets headSeq={head.data.seq} /> : <Waiting />}
      <Section title="Check the database">
        <div className="grid max-w-2xl gap-2">
          <p className="text-muted">
            The controller checks the end of the log every few seconds, and all of it once a day. A fault is
            an incident.
            {acceptedSeq
              ? ` An admin has accepted a fault, so checks begin after record ${count(acceptedSeq)}.`
              : ""}
          </p>
          <ActButton
            needs="exportLog"
            className="justify-self-start"
            disabled={check.isPending}
            onClick={() => check.mutate()}
          >
            {check.isPending ? "Checking" : "Check now"}
          </ActButton>
          {check.data?.checkpoint && !integrity.data?.fault ? (
            <Notice role="ok" title="The log is intact, and a new checkpoint is signed." live />
          ) : null}
        </div>
      </Section>
      {head.data && integrity.data ? (
        <Section title="Check an export offline">
          <div className="grid max-w-2xl gap-2">
            <p className="text-muted">Against the checkpoints in a file that a target has written:</p>
            <CopyBlock
              label="Verify command with checkpoints"
              text={`${auditVerifyLine("audit.ndjson", undefined)} --checkpoints syslog.log --key=${integrity.data.key}`}
            />
            <p className="text-muted">Or against the newest record, if the export ends with it:</p>
            <CopyBlock label="Verify command" text={auditVerifyLine("audit.ndjson", head.data)} />
          </div>
        </Section>
      ) : null}
    </Page>
  );
}
