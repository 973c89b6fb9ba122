/** Lists deployments, patch runs, maintenance, drills and other jobs, and plans that were never applied. */

import { type DeploymentView } from "@bulkhead/api";
import { type Condition, patchRunCondition, rolloutCounts } from "@bulkhead/api/conditions";
import { shortHash } from "@bulkhead/core/format";
import { zonedTime } from "@bulkhead/core/patching/request";
import { type Column, DataTable } from "@bulkhead/ui/data-table.tsx";
import { Page, Section } from "@bulkhead/ui/page.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import { TwoLines } from "@bulkhead/ui/two-lines.tsx";
import { useQueries, useQuery } from "@tanstack/react-query";
import { Plus } from "lucide-react";
import { ActionLink } from "../actions/action-link.tsx";
import { ErrorNotice } from "../api/error-notice.tsx";
import { type Outputs, useTRPC } from "../api/trpc.ts";
import { DrillButton } from "../drills/drill-button.tsx";
import { drillCondition } from "../drills/drill-state.ts";
import { useAddPlanToDraft } from "../fleet-file/use-add-to-draft.ts";
import { useFleetFile } from "../fleet-file/use-fleet-file.ts";
import { type Job } from "../jobs/use-job.ts";
import { useFleet } from "../live/live-provider.tsx";
import { replaceUrl, useSearchParams } from "../navigation.ts";
import { PatchDialog } from "../patching/patch-dialog.tsx";
import { draftPath, jobPath } from "../paths.ts";
import { ConditionView } from "../states/condition-view.tsx";
import { deploymentCondition } from "../states/other-states.ts";
import { TextLink } from "../text-link.tsx";

type Plan = Outputs["plans"]["list"][number];

const refreshMs = 5_000;
const kinds = [
  "release",
  "restart",
  "patch-run",
  "maintenance",
  "drill",
  "agent-update",
  "key-rotation",
  "database",
  "backup",
] as const;

interface Change extends Pick<Job, "id" | "kind" | "title" | "by" | "startedAt"> {
  state: string;
  note: string;
  condition: Condition;
}

const columns: Column<Change>[] = [
  {
    header: "Change",
    className: "min-w-64",
    value: ({ id, title, note }) => `${id} ${title} ${note}`,
    cell: (one) => (
      <TwoLines first={<TextLink href={jobPath(one)}>{one.title}</TextLink>} second={one.note} />
    ),
  },
  { header: "Kind", value: ({ kind }) => kind.replace("-", " ") },
  {
    header: "State",
    value: ({ condition }) => condition.word,
    cell: ({ condition }) => <ConditionView condition={condition} wide />,
  },
  { header: "By", value: ({ by }) => by },
  { header: "Started", value: ({ startedAt }) => startedAt, cell: (one) => <TimeAgo at={one.startedAt} /> },
];

const noteOf = (...parts: unknown[]): string => parts.filter(Boolean).join(" · ");

function fromDeployment(deployment: DeploymentView, currentHash: unknown): Change {
  const { id, summary, comment, planHash } = deployment;
  const note = noteOf(
    shortHash(id),
    planHash === currentHash && "current",
    rolloutCounts(deployment),
    comment,
  );
  const condition = deploymentCondition(deployment);
  return { ...deployment, kind: "deployment", title: summary || "Deployment", note, condition };
}

function fromJob(job: Job, now: number): Change {
  const { kind, steps, patch } = job;
  const progress = `${steps.filter(({ state }) => state === "done").length} of ${steps.length} done`;
  const note = noteOf(patch && patch.startAt > now && zonedTime(patch.startAt), progress, patch?.reason);
  const condition = kind === "drill" ? drillCondition(job) : patchRunCondition(job, now);
  return { ...job, note, condition: { ...condition, why: null } };
}

const planColumns: Column<Plan>[] = [
  {
    header: "Created",
    value: (plan) => plan.createdAt,
    cell: (plan) => <ReopenPlanButton plan={plan} />,
  },
  {
    header: "Result",
    value: resultLabel,
    cell: (plan) => (
      <State role={plan.problems.length > 0 || !plan.report.plan ? "bad" : "ok"} word={resultLabel(plan)} />
    ),
  },
  { header: "Summary", value: (plan) => plan.report.summary },
  { header: "By", value: (plan) => plan.createdBy },
];

/** Adds the changes of an unapplied plan to the draft. */
function ReopenPlanButton({ plan }: { plan: Plan }) {
  const addToDraft = useAddPlanToDraft();
  return (
    <button
      type="button"
      className="font-medium text-active hover:underline"
      onClick={() => addToDraft(`Unapplied plan by ${plan.createdBy}`, plan.id)}
    >
      <TimeAgo at={plan.createdAt} />
    </button>
  );
}

function resultLabel(plan: Plan): string {
  if (plan.problems.length > 0) return "Invalid";
  return plan.report.plan ? "Valid" : "Refused";
}

export function ChangeList() {
  const [fleet, current, isPatching] = [useFleet(), useFleetFile().data, useSearchParams().has("patch")];
  const trpc = useTRPC();
  const deployments = useQuery(
    trpc.deployments.list.queryOptions({ limit: 100 }, { refetchInterval: refreshMs }),
  );
  const plans = useQuery(
    trpc.plans.list.queryOptions({ limit: 20, brief: true }, { refetchInterval: refreshMs }),
  );
  const applied = new Set(deployments.data?.map((deployment) => deployment.planId));
  const unapplied = plans.data?.filter((plan) => !applied.has(plan.id)) ?? [];
  const jobs = useQueries({
    queries: kinds.map((kind) =>
      trpc.jobs.list.queryOptions({ kind, limit: 50 }, { refetchInterval: refreshMs }),
    ),
  });
  const changes = [
    ...(deployments.data ?? []).map((one) => fromDeployment(one, current?.planHash)),
    ...jobs.flatMap(({ data = [] }) => data.map((job) => fromJob(job, fleet?.at ?? job.startedAt))),
  ].sort(
    (a, b) => Number(b.state === "running") - Number(a.state === "running") || b.startedAt - a.startedAt,
  );
  const actions = (
    <>
      <DrillButton />
      <ActionLink needs="operate" href="/changes?patch">
        New patch run
      </ActionLink>
      <ActionLink needs="deploy" href={draftPath} variant="primary">
        <Plus aria-hidden /> New deployment
      </ActionLink>
    </>
  );
  return (
    <Page title="Changes" actions={actions}>
      <ErrorNotice error={[deployments, ...jobs].find(({ error }) => error)?.error} />
      <DataTable
        label="Changes"
        columns={columns}
        rows={changes}
        rowKey={({ id }) => id}
        empty={
          deployments.isPending
            ? "Loading"
            : "Deployments, releases, patch runs, maintenance and drills appear here."
        }
        searchPlaceholder="Kind, state, person or text"
        exportable
      />
      <PatchDialog
        subject={isPatching && fleet ? { node: null, isMaintenance: false } : null}
        onClose={() => replaceUrl("/changes")}
      />
      {unapplied.length > 0 ? (
        <Section title="Unapplied plans" note="Open one to continue editing.">
          <DataTable
            label="Unapplied plans"
            columns={planColumns}
            rows={unapplied}
            rowKey={(plan) => plan.id}
            exportable
          />
        </Section>
      ) : null}
    </Page>
  );
}
