/** Predicts how applying a plan would affect each of its pairs. */
import { shortHash } from "@bulkhead/core/format";
import { valueAt } from "@bulkhead/spec/document";
import { SelectField } from "@bulkhead/ui/field.tsx";
import { LoadingSkeleton } from "@bulkhead/ui/page.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import { useQuery } from "@tanstack/react-query";
import { ErrorNotice } from "../../api/error-notice.tsx";
import { useTRPC } from "../../api/trpc.ts";
import { PredictionView } from "./prediction-view.tsx";

interface PlanPanelProps {
  /** The names of the pairs that are already deployed. */
  live: readonly string[];
  plan: string | null;
  onPlan: (id: string) => void;
}

export function PlanPanel({ live, plan, onPlan }: PlanPanelProps) {
  const trpc = useTRPC();
  const plans = useQuery(trpc.plans.list.queryOptions({ limit: 20, brief: true }));
  const possible = plans.data?.filter(({ report }) => report.plan !== null) ?? [];
  const chosen = possible.find(({ id }) => id === plan) ?? possible[0];
  if (plans.isPending) return <LoadingSkeleton label="Loading plans" />;
  if (!chosen)
    return (
      <p className="text-muted">No plans yet. Edit the fleet file and click Plan. Planning is a dry run.</p>
    );
  return (
    <div className="grid grid-cols-[minmax(0,1fr)] gap-6">
      <ErrorNotice error={plans.error} />
      <SelectField label="Plan" value={chosen.id} onChange={(event) => onPlan(event.target.value)}>
        {possible.map(({ id, hash, report }) => (
          <option key={id} value={id}>
            {shortHash(hash)}: {report.summary}
          </option>
        ))}
      </SelectField>
      <p className="text-dense text-muted">
        Created by {chosen.createdBy} <TimeAgo at={chosen.createdAt} />
      </p>
      {pairsInFile(chosen.yaml).map((pair) => (
        <PlanPrediction key={pair.name} pair={pair} planId={chosen.id} isLive={live.includes(pair.name)} />
      ))}
    </div>
  );
}

/** Reads the pairs from the plan's fleet file, because new pairs are not in the snapshot yet. */
function pairsInFile(yaml: string): { name: string; nodes: string[] }[] {
  const pairs = (valueAt(yaml, ["mscs"]) ?? {}) as Record<string, { nodes?: string[] }>;
  return Object.entries(pairs).map(([name, { nodes }]) => ({ name, nodes: nodes ?? [] }));
}

interface PlanPredictionProps {
  pair: { name: string; nodes: string[] };
  planId: string;
  isLive: boolean;
}

function PlanPrediction({ pair, planId, isLive }: PlanPredictionProps) {
  const trpc = useTRPC();
  const answer = useQuery(
    trpc.mscs.whatIf.queryOptions({
      cluster: pair.name,
      from: isLive ? "live" : "planned",
      question: { kind: "plan", planId },
    }),
  );
  return (
    <div className="grid grid-cols-[minmax(0,1fr)] gap-2 border-t pt-4">
      <ErrorNotice error={answer.error} />
      {answer.isPending ? <LoadingSkeleton label={`Running prediction for ${pair.name}`} /> : null}
      {answer.data ? (
        <PredictionView
          pair={pair.name}
          title={`${pair.name} after the plan is applied`}
          answer={answer.data}
          nodes={pair.nodes}
        />
      ) : null}
    </div>
  );
}
