/** Shows a what-if prediction: where each group ends up, what stops, and the order of steps. */

import { getOwn, serviceId } from "@bulkhead/core/fleet";
import type { GroupOutcome } from "@bulkhead/core/mscs";
import { type Column, DataTable } from "@bulkhead/ui/data-table.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import type { Outputs } from "../../api/trpc.ts";
import { BeforeAfter } from "./before-after.tsx";
import {
  groupIntoStages,
  nodesOf,
  pastDurationsText,
  predictionSummary,
  verdictLabels,
  worstFirst,
} from "./prediction-text.ts";
import { StageList } from "./stage-list.tsx";

type Answer = Outputs["mscs"]["whatIf"];

interface PredictionViewProps {
  /** For example, "db-1 fails". */
  title: string;
  pair: string;
  answer: Answer;
  /** The pair's nodes, in order. */
  nodes: readonly string[];
}

export function PredictionView({ title, pair, answer, nodes }: PredictionViewProps) {
  const { prediction } = answer;
  return (
    <section aria-label="Prediction" aria-live="polite" className="grid grid-cols-[minmax(0,1fr)] gap-4">
      <header>
        <h3 className="text-[15px] font-semibold">{title}</h3>
        <p className={prediction.hasQuorum ? undefined : "font-medium text-bad"}>
          {predictionSummary(prediction)}
        </p>
        {prediction.fenced.length > 0 ? <p>{prediction.fenced.join(" and ")} is fenced.</p> : null}
      </header>
      <BeforeAfter pair={pair} nodes={nodes} prediction={prediction} />
      <DataTable
        label="Outcome by group"
        columns={columnsFor(pair, answer)}
        rows={worstFirst(prediction.groups)}
        rowKey={({ group }) => group}
        empty="The pair has no groups."
        exportable
      />
      {prediction.warnings.length > 0 ? (
        <Notice role="warn" title="Note">
          {prediction.warnings.map((warning) => (
            <p key={warning}>{warning}</p>
          ))}
        </Notice>
      ) : null}
      <StageList stages={groupIntoStages(prediction.steps)} />
    </section>
  );
}

const placeText = (outcome: GroupOutcome, side: "from" | "to") =>
  nodesOf(outcome, side).join(", ") || "offline";

function columnsFor(pair: string, { tookLast }: Answer): Column<GroupOutcome>[] {
  return [
    {
      header: "Group",
      value: ({ group }) => group,
      cell: ({ group }) => <span className="font-medium">{serviceId(pair, group)}</span>,
    },
    {
      header: "Outcome",
      value: ({ verdict }) => verdictLabels[verdict].word,
      cell: ({ verdict }) => <State role={verdictLabels[verdict].role} word={verdictLabels[verdict].word} />,
    },
    {
      header: "From → to",
      value: (outcome) => `${placeText(outcome, "from")} to ${placeText(outcome, "to")}`,
      cell: (outcome) => (
        <span className="whitespace-nowrap">
          {placeText(outcome, "from")} <span className="text-muted">to</span> {placeText(outcome, "to")}
        </span>
      ),
    },
    {
      header: "Reason",
      value: ({ why }) => why,
      cell: ({ why, stopped }) => (
        <span>
          {why}
          {stopped.length > 0 ? (
            <span className="text-muted"> Not started: {stopped.join(", ")}.</span>
          ) : null}
        </span>
      ),
      className: "min-w-56",
    },
    {
      header: "Duration",
      value: ({ group }) => (getOwn(tookLast, group)?.[0] ?? 0) / 1000,
      cell: ({ group }) => (
        <span className="text-muted">
          {pastDurationsText(getOwn(tookLast, group)) ?? "no previous moves"}
        </span>
      ),
      className: "min-w-40",
    },
  ];
}
