/** A compact list of host states, worst first, that names the unhealthy hosts. */

import type { Condition } from "@bulkhead/api/conditions";
import { cn } from "@bulkhead/ui/cn.ts";
import { State } from "@bulkhead/ui/state.tsx";
import { conditionLines } from "./condition-lines.ts";

/** @param label The list's accessible name. */
export function ConditionList({
  hosts,
  label,
  className,
}: {
  hosts: readonly { node: string; condition: Condition }[];
  label: string;
  className?: string;
}) {
  return (
    <ul aria-label={label} className={cn("grid text-dense", className)}>
      {conditionLines(hosts).map(({ role, word, who }) => (
        <li key={word} className="flex flex-wrap items-center gap-x-1.5">
          <State role={role} word={word} /> <span className="text-muted">({who})</span>
        </li>
      ))}
    </ul>
  );
}
