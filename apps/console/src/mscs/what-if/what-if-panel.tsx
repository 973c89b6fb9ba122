/** The event form and its prediction, shared by the pair's tab and the What-if page. */
import type { MscsCluster } from "@bulkhead/api/conditions";
import { LoadingSkeleton } from "@bulkhead/ui/page.tsx";
import { keepPreviousData, skipToken, useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { EquivalentCommand } from "../../actions/equivalent-command.tsx";
import { ErrorNotice } from "../../api/error-notice.tsx";
import { useTRPC } from "../../api/trpc.ts";
import { mscsWhatIfLine } from "../../states/cli.ts";
import { EventForm } from "./event-form.tsx";
import { defaultEventValues, eventTitle, toWhatIfEvent } from "./events.ts";
import { PredictionView } from "./prediction-view.tsx";

export function WhatIfPanel({ cluster }: { cluster: MscsCluster }) {
  const trpc = useTRPC();
  const [formValues, setFormValues] = useState(() => defaultEventValues(cluster));
  const [from, setFrom] = useState<"live" | "planned">("live");
  const question = toWhatIfEvent(formValues);
  const answer = useQuery(
    trpc.mscs.whatIf.queryOptions(question ? { cluster: cluster.name, from, question } : skipToken, {
      placeholderData: keepPreviousData,
    }),
  );
  return (
    <div className="grid grid-cols-[minmax(0,1fr)] gap-5">
      <EventForm
        cluster={cluster}
        formValues={formValues}
        onValuesChange={setFormValues}
        from={from}
        onFrom={setFrom}
      />
      {question === null ? <p className="text-muted">This event does not apply to this pair.</p> : null}
      <ErrorNotice error={answer.error} />
      {answer.isPending && question ? <LoadingSkeleton label="Running prediction" /> : null}
      {answer.data && question && !answer.error ? (
        <div className={answer.isPlaceholderData ? "opacity-50" : undefined}>
          <PredictionView
            pair={cluster.name}
            title={`${eventTitle(cluster.name, question)}: expected result`}
            answer={answer.data}
            nodes={cluster.nodes.map(({ name }) => name)}
          />
          <div className="mt-4">
            <EquivalentCommand line={mscsWhatIfLine(cluster.name, question, from)} />
          </div>
        </div>
      ) : null}
    </div>
  );
}
