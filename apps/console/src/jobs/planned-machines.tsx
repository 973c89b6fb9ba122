/** The refusals of a patch run's or release's plan, and what happens to each machine. */
import type { Refusal } from "@bulkhead/core/fleet";
import type { ReactNode } from "react";
import { RefusalCard } from "../api/refusal-card.tsx";

interface PlannedMachinesProps {
  machines: readonly { name: string; effect: string }[];
  refusals: readonly Refusal[];
}

export function PlannedMachines({ machines, refusals }: PlannedMachinesProps): ReactNode {
  return (
    <>
      {refusals.map((refusal) => (
        <RefusalCard key={refusal.message} refusal={refusal} />
      ))}
      <ol aria-label="Machines in order" className="divide-y rounded-md border">
        {machines.map(({ name, effect }) => (
          <li key={name} className="flex flex-wrap gap-x-4 gap-y-0.5 px-4 py-2">
            <span className="w-28 font-medium wrap-anywhere">{name}</span>
            <span className="min-w-0 flex-1 basis-52 text-muted">{effect}</span>
          </li>
        ))}
      </ol>
    </>
  );
}
