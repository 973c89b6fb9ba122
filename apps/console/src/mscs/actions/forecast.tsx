/** Predicts which groups a command would move or stop. */

import type { WhatIfQuestion } from "@bulkhead/api";
import { serviceId } from "@bulkhead/core/fleet";
import { State } from "@bulkhead/ui/state.tsx";
import { useQuery } from "@tanstack/react-query";
import { toApiError } from "../../api/errors.ts";
import { type Outputs, useTRPC } from "../../api/trpc.ts";
import { isAffected, verdictLabels, worstFirst } from "../what-if/prediction-text.ts";

interface ForecastProps {
  cluster: string;
  question: WhatIfQuestion;
  /** The warnings that the dialog already lists. */
  shown: readonly string[];
}

/** A compact prediction for dialogs. The what-if page shows the full one. */
export function Forecast({ cluster, question, shown }: ForecastProps) {
  const trpc = useTRPC();
  const answer = useQuery(trpc.mscs.whatIf.queryOptions({ cluster, from: "live", question }));
  return (
    <section aria-label="Expected effect" className="grid gap-2 rounded-md border bg-sunken px-3 py-2.5">
      <h3 className="text-[12px] text-muted">Expected effect</h3>
      {answer.isPending ? <State role="active" word="Running prediction" /> : null}
      {answer.error ? (
        <p className="text-dense text-muted">
          Prediction unavailable: {toApiError(answer.error).message} You can continue without it.
        </p>
      ) : null}
      {answer.data ? <PredictedEffects answer={answer.data} cluster={cluster} shown={shown} /> : null}
    </section>
  );
}

function PredictedEffects({
  answer,
  cluster,
  shown,
}: Omit<ForecastProps, "question"> & { answer: Outputs["mscs"]["whatIf"] }) {
  const { groups, fenced, warnings } = answer.prediction;
  const affected = worstFirst(groups).filter(isAffected);
  return (
    <>
      {fenced.length > 0 ? <p className="text-dense">{fenced.join(" and ")} is fenced.</p> : null}
      {affected.length === 0 ? <p className="text-dense">No groups will move or stop.</p> : null}
      <ul className="grid gap-1.5 text-dense">
        {affected.map((outcome) => (
          <li key={outcome.group} className="grid grid-cols-[minmax(0,auto)_minmax(0,1fr)] gap-x-3">
            <State
              role={verdictLabels[outcome.verdict].role}
              word={serviceId(cluster, outcome.group)}
              className="font-medium"
            />
            <span>{outcome.why}</span>
          </li>
        ))}
      </ul>
      {warnings
        .filter((warning) => !shown.includes(warning))
        .map((warning) => (
          <p key={warning} className="text-dense text-warn">
            {warning}
          </p>
        ))}
    </>
  );
}
