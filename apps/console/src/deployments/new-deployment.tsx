/** The draft's page: change it with forms or in the editor, create a plan, review it and apply exactly that plan. */
import { Button } from "@bulkhead/ui/button.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { LoadingSkeleton, Page, Section } from "@bulkhead/ui/page.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import { useMutation } from "@tanstack/react-query";
import { useEffect, useEffectEvent, useMemo, useState } from "react";
import { ActionButton } from "../actions/action-button.tsx";
import { EquivalentCommand } from "../actions/equivalent-command.tsx";
import { ErrorNotice } from "../api/error-notice.tsx";
import { type Inputs, useTRPC } from "../api/trpc.ts";
import { useDenialReason } from "../auth/role.ts";
import { DiffView } from "../fleet-file/diff-view.tsx";
import type { Draft, Revision } from "../fleet-file/draft.ts";
import {
  emptyDraft,
  rebase,
  tryRebase,
  withoutLastChange,
  withTypedText,
} from "../fleet-file/draft-changes.ts";
import { OpenFile } from "../fleet-file/open-file.tsx";
import { useDraft } from "../fleet-file/use-draft.ts";
import { useFleetFile } from "../fleet-file/use-fleet-file.ts";
import { Link } from "../link.tsx";
import { goTo, useSearchParams } from "../navigation.ts";
import { draftPath, newDeploymentPath } from "../paths.ts";
import { ViewTabs } from "../shell/view-tabs.tsx";
import { applyLine, planLine } from "../states/cli.ts";
import { ConcurrentChanges } from "./concurrent-changes.tsx";
import { FleetOutline } from "./fleet-outline.tsx";
import { PlanResult } from "./plan-result.tsx";
import { YamlEditor } from "./yaml-editor.tsx";

const breadcrumb = <Link href="/changes">Changes</Link>;

const tabs = [
  { id: "forms", label: "Forms", href: draftPath },
  { id: "editor", label: "YAML", href: newDeploymentPath },
] as const;

type View = (typeof tabs)[number]["id"];
type Override = Inputs["plans"]["create"]["override"];

export function NewDeployment({ view }: { view: View }) {
  const file = useFleetFile();
  const { isLoaded } = useDraft();
  // Wait for a fresh fetch, because data cached by another page may be stale.
  if (file.data && file.isFetchedAfterMount && isLoaded)
    return <DraftPage deployed={file.data} view={view} />;
  return (
    <Page title="New deployment" breadcrumb={breadcrumb}>
      {file.error ? <ErrorNotice error={file.error} /> : <LoadingSkeleton label="Loading the fleet file" />}
    </Page>
  );
}

function DraftPage({ deployed, view }: { deployed: Revision; view: View }) {
  const trpc = useTRPC();
  const { draft: stored, update } = useDraft();
  const draft = useMemo(() => stored ?? emptyDraft(deployed), [stored, deployed]);
  const merged = useMemo(() => tryRebase(draft, deployed), [draft, deployed]);
  const hasConflicts = typeof merged !== "string" && merged.conflicts.length > 0;
  const [cursor, setCursor] = useState<{ line: number; column: number } | null>(null);
  const [fault, setFault] = useState<string | null>(null);
  const [discarded, setDiscarded] = useState<Draft | null>(null);
  const forbidden = useDenialReason("deploy");
  const plan = useMutation(trpc.plans.create.mutationOptions());
  const shown = plan.data?.yaml === draft.yaml ? plan.data : null;
  // A plan that is not based on the deployed revision would undo a newer deployment.
  const isStale = [draft.base, deployed].some(({ planHash }) => planHash !== shown?.report.plan?.parent);
  const startPlan = (override?: Override) => {
    // An invalid draft cannot be merged, but its plan shows where the errors are.
    const next = typeof merged === "string" ? draft : merged.draft;
    update(() => next);
    plan.mutate({ yaml: next.yaml, base: next.base.planHash, override, brief: true });
  };
  const isProposed = useSearchParams().has("propose");
  const planProposal = useEffectEvent(() => stored && !hasConflicts && startPlan());
  useEffect(() => void (isProposed && planProposal()), [isProposed]);
  const write = (yaml: string) => {
    setFault(null);
    update((latest) => withTypedText(latest ?? emptyDraft(deployed), yaml, Date.now()));
  };
  const discard = () => {
    setDiscarded(stored);
    update(() => null);
  };
  return (
    <Page
      title="New deployment"
      breadcrumb={breadcrumb}
      lead="The forms and the editor add to one draft. Nothing changes until you plan and apply it."
    >
      {discarded && !stored ? (
        <Notice
          role="off"
          title="Draft discarded"
          live
          action={
            <Button size="sm" onClick={() => update(() => discarded)}>
              Restore draft
            </Button>
          }
        />
      ) : null}
      {draft.base.yaml === deployed.yaml ? null : (
        <ConcurrentChanges
          base={draft.base}
          deployed={deployed}
          outcome={typeof merged === "string" ? merged : merged.conflicts}
          onMerge={(winner) => update((latest) => latest && rebase(latest, deployed, winner).draft)}
        />
      )}
      <div className="grid gap-x-8 gap-y-6 xl:grid-cols-[minmax(0,12fr)_minmax(0,9fr)]">
        <Section
          title="Fleet file"
          note={stored ? "with your draft's changes" : "as deployed"}
          actions={view === "editor" ? <OpenFile onOpen={write} onFault={setFault} /> : null}
        >
          <div className="grid grid-cols-[minmax(0,1fr)] gap-5">
            <ViewTabs label="Fleet file views" tabs={tabs} here={view} />
            {fault ? <Notice role="bad" title={fault} live /> : null}
            {view === "forms" ? (
              <FleetOutline yaml={draft.yaml} base={draft.base.yaml} />
            ) : (
              <YamlEditor
                label="Fleet file"
                value={draft.yaml}
                onChange={write}
                problems={shown?.problems}
                refusals={shown?.report.refusals}
                goTo={cursor}
              />
            )}
          </div>
        </Section>
        <div
          className={`grid min-w-0 content-start gap-6 ${view === "forms" && stored ? "max-xl:order-first" : ""}`}
        >
          {stored ? <Changes draft={stored} onDiscard={discard} /> : null}
          <Section title="Plan">
            <div className="grid grid-cols-[minmax(0,1fr)] gap-3">
              <div className="flex flex-wrap items-center gap-2">
                <ActionButton
                  needs="deploy"
                  variant={shown?.report.plan && !isStale ? "plain" : "primary"}
                  onClick={() => startPlan()}
                  disabled={plan.isPending}
                  blockedBy={planBlockedBy(draft, hasConflicts)}
                >
                  {plan.isPending ? "Planning" : "Plan"}
                </ActionButton>
                <p className="text-dense text-muted">
                  {forbidden ?? planBlockedBy(draft, hasConflicts) ?? "Planning is a dry run."}
                </p>
              </div>
              <ErrorNotice error={plan.error} />
              {shown ? (
                <PlanResult
                  key={shown.id}
                  plan={shown.report.plan && isStale ? { ...shown, stale: true } : shown}
                  isSameFile={!stored}
                  override={plan.variables?.override ?? []}
                  onOverride={startPlan}
                  onGoTo={(position) => {
                    setCursor(position);
                    if (view === "forms") goTo(newDeploymentPath);
                  }}
                />
              ) : (
                <PlanPlaceholder isOutdated={plan.data !== undefined} />
              )}
            </div>
          </Section>
        </div>
      </div>
      {stored ? (
        <Section title="Diff" note="What your draft changes in the fleet file.">
          <DiffView
            label="Diff against the deployed fleet file"
            before={draft.base.yaml}
            after={draft.yaml}
          />
        </Section>
      ) : null}
    </Page>
  );
}

function planBlockedBy({ yaml }: Draft, hasConflicts: boolean): string | null {
  if (hasConflicts) return "Resolve the conflict first.";
  return yaml.trim() === "" ? "The fleet file is empty." : null;
}

function Changes({ draft, onDiscard }: { draft: Draft; onDiscard: () => void }) {
  const { update } = useDraft();
  return (
    <Section
      title="Changes"
      note={
        <>
          edited <TimeAgo at={draft.at} />, stored in this browser
        </>
      }
    >
      <ol aria-label="Changes in your draft" className="grid list-decimal gap-0.5 pl-6 wrap-anywhere">
        {draft.changes.map((change, i) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: the same change can appear twice.
          <li key={i}>{change}</li>
        ))}
      </ol>
      <div className="mt-2 flex flex-wrap gap-2">
        {draft.previous !== undefined && draft.changes.length > 1 ? (
          <Button
            size="sm"
            onClick={() => update((latest) => latest && withoutLastChange(latest, Date.now()))}
          >
            Undo last change
          </Button>
        ) : null}
        <Button size="sm" onClick={onDiscard}>
          Discard changes
        </Button>
      </div>
    </Section>
  );
}

function PlanPlaceholder({ isOutdated }: { isOutdated: boolean }) {
  return (
    <div className="grid gap-3 text-muted">
      <p>
        {isOutdated
          ? "The draft has changed since the last plan. Plan again."
          : "Click Plan to see what would change on each node, or why the change is refused and how to fix it."}
      </p>
      <EquivalentCommand line={`${planLine}\n${applyLine}`} />
    </div>
  );
}
