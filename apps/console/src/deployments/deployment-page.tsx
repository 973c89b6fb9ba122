/** A single deployment with live progress: its services, the state of each node and any refusal. */

import { deploymentStatus, rolloutCounts } from "@bulkhead/api/conditions";
import { duration, shortHash } from "@bulkhead/core/format";
import { Disclosure } from "@bulkhead/ui/disclosure.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { LoadingSkeleton, Page, Section, SummaryList } from "@bulkhead/ui/page.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import { skipToken, useQuery } from "@tanstack/react-query";
import { useSubscription } from "@trpc/tanstack-react-query";
import { useState } from "react";
import { ErrorNotice } from "../api/error-notice.tsx";
import { RefusalCard } from "../api/refusal-card.tsx";
import { type Outputs, useTRPC } from "../api/trpc.ts";
import { JobProgress } from "../jobs/job-progress.tsx";
import { useJobQuery } from "../jobs/use-job.ts";
import { Link } from "../link.tsx";
import { NodeLink } from "../node-link.tsx";
import { auditPath, deploymentPath } from "../paths.ts";
import { deploymentCondition, rolloutCondition } from "../states/other-states.ts";
import { TextLink } from "../text-link.tsx";
import { PlanChanges } from "./plan-changes.tsx";
import { Restore, Retry, Undo } from "./redeploy.tsx";
import { ServiceResults } from "./service-results.tsx";

type Deployment = Outputs["deployments"]["get"];

export function DeploymentPage({ id }: { id: string }) {
  const trpc = useTRPC();
  const first = useQuery(trpc.deployments.get.queryOptions({ id }));
  const [live, setLive] = useState<Deployment | null>(null);
  const deployment = live ?? first.data ?? null;
  const isRunning = deployment?.state === "running";
  useSubscription(
    trpc.deployments.live.subscriptionOptions(isRunning ? { id: deployment.id } : skipToken, {
      onData: (message) => setLive(message.data),
    }),
  );
  const plan = useQuery(
    trpc.plans.get.queryOptions(deployment ? { id: deployment.planId, brief: true } : skipToken),
  );
  // Deployments that finished before version 0.3 have no job.
  const { data: job } = useJobQuery(deployment?.nodes.length ? deployment.id : null);
  const breadcrumb = <Link href="/changes">Changes</Link>;
  if (first.error || !deployment)
    return (
      <Page title="Deployment" breadcrumb={breadcrumb}>
        {first.error ? <ErrorNotice error={first.error} /> : <LoadingSkeleton />}
      </Page>
    );
  const condition = deploymentCondition(deployment);
  const changes = plan.data?.report.plan?.changes ?? [];
  const isRolledBack = deploymentStatus(deployment) === "rolled back";
  const hasStopped = !isRunning && deployment.state !== "done" && !isRolledBack;
  const isIncomplete = hasStopped && deployment.nodes.some(({ state }) => state !== "accepted");
  return (
    <Page
      title={`Deployment ${shortHash(deployment.id)}`}
      breadcrumb={breadcrumb}
      state={<State role={condition.role} word={condition.word} />}
    >
      {deployment.summary ? <p className="font-medium">{deployment.summary}</p> : null}
      {job ? <JobProgress job={job} /> : null}
      {!job && condition.why ? <Notice role={condition.role}>{condition.why}</Notice> : null}
      {isIncomplete ? <Retry id={deployment.id} /> : null}
      <DeploymentSummary deployment={deployment} />
      <ServiceResults services={deployment.services ?? []} />
      <Section
        title="Nodes"
        note={deployment.nodes.length === 0 ? "No nodes changed." : rolloutCounts(deployment)}
      >
        {deployment.nodes.length === 0 ? null : <NodeList deployment={deployment} />}
      </Section>
      {changes.length > 0 ? (
        <Section title="Changes">
          <PlanChanges changes={changes} />
        </Section>
      ) : null}
      {!isRunning && changes.length > 0 && !isRolledBack ? <Undo id={deployment.id} /> : null}
      {plan.data ? (
        <Restore
          id={deployment.id}
          isRolledBack={isRolledBack}
          revision={{ yaml: plan.data.yaml, planHash: deployment.planHash }}
        />
      ) : null}
      {plan.data ? (
        <Disclosure summary="Fleet file">
          <pre className="overflow-x-auto rounded-md border bg-sunken p-3 font-mono text-[12.5px] leading-5">
            {plan.data.yaml}
          </pre>
        </Disclosure>
      ) : null}
    </Page>
  );
}

function DeploymentSummary({ deployment }: { deployment: Deployment }) {
  const { comment, rollbackOf, rollbacks = [] } = deployment;
  const link = (id: string) => <TextLink href={deploymentPath(id)}>Deployment {shortHash(id)}</TextLink>;
  const took =
    deployment.finishedAt === null ? "still running" : duration(deployment.finishedAt - deployment.startedAt);
  return (
    <SummaryList
      items={[
        { term: "Started", value: <TimeAgo at={deployment.startedAt} /> },
        { term: "Duration", value: took },
        { term: "Started by", value: deployment.by },
        ...(comment ? [{ term: "Comment", value: comment }] : []),
        ...(rollbackOf ? [{ term: "Rollback of", value: link(rollbackOf) }] : []),
        ...rollbacks.flatMap(({ cluster, id }) =>
          id ? [{ term: `Rollback of ${cluster}`, value: link(id) }] : [],
        ),
        {
          term: "Audit log",
          value: <TextLink href={auditPath({ text: deployment.id })}>View events</TextLink>,
        },
      ]}
    />
  );
}

function NodeList({ deployment }: { deployment: Deployment }) {
  return (
    <ul className="divide-y rounded-md border bg-surface">
      {deployment.nodes.map((node) => {
        const condition = rolloutCondition(deployment, node);
        return (
          <li key={node.node} className="grid gap-2 px-4 py-2.5">
            <p className="flex flex-wrap items-baseline gap-x-4">
              <NodeLink name={node.node} className="w-36 font-medium" />
              <State role={condition.role} word={condition.word} className="flex-1" />
              <span className="text-dense text-muted">policy {node.generation}</span>
            </p>
            {node.refusal ? <RefusalCard refusal={node.refusal} /> : null}
          </li>
        );
      })}
    </ul>
  );
}
