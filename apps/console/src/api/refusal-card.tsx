/** Shows a refusal as a card with its rule, conflicting objects, reason and fix. */

import type { Refusal } from "@bulkhead/core/fleet";
import { StateIcon } from "@bulkhead/ui/state.tsx";
import { clsx } from "clsx";
import { HowToFix } from "../how-to-fix.tsx";
import { ConflictDrawing, type GoToLine, LineLink } from "./conflict-drawing.tsx";

const kindLabels: Record<Refusal["objects"][number]["kind"], string> = {
  fleet: "fleet",
  node: "node",
  "wlbs-cluster": "WLBS cluster",
  "wlbs-host": "WLBS host",
  "port-rule": "port rule",
  "mscs-cluster": "MSCS pair",
  group: "group",
  resource: "resource",
  address: "address",
  deployment: "deployment",
  bundle: "policy bundle",
};

export function RefusalCard({ refusal, onGoTo }: { refusal: Refusal; onGoTo?: GoToLine }) {
  const { conflict, line, column = 1 } = refusal;
  const bad = refusal.severity === "error";
  return (
    <article
      className={clsx(
        "grid gap-2 rounded-md border px-4 py-3",
        bad ? "border-bad-line" : "border-warn-line",
        conflict ? "bg-surface" : bad ? "bg-bad-soft" : "bg-warn-soft",
      )}
    >
      <header className="flex items-start gap-2.5">
        <span className="flex h-5 items-center">
          <StateIcon role={bad ? "bad" : "warn"} className="size-4!" />
        </span>
        <p className="flex-1 font-medium">{refusal.message}</p>
        <span className="font-mono text-[12px] text-muted">{refusal.rule}</span>
      </header>
      {conflict ? (
        <ConflictDrawing conflict={conflict} onGoTo={onGoTo} />
      ) : (
        <ul aria-label="Conflicting objects" className="flex flex-wrap gap-1.5 pl-6.5">
          {refusal.objects.map((object) => (
            <li
              key={`${object.kind} ${object.name}`}
              className="rounded-sm border bg-surface px-1.5 text-[12px]"
            >
              <span className="text-muted">{kindLabels[object.kind]}</span>{" "}
              <span className="font-mono">{object.name}</span>
            </li>
          ))}
          {line === undefined ? null : (
            <li>
              <LineLink line={line} column={column} onGoTo={onGoTo} />
            </li>
          )}
        </ul>
      )}
      <p className="pl-6.5 text-text/85">{refusal.reason}</p>
      <div className="pl-6.5">
        <HowToFix of={{ fix: refusal.cure, repair: refusal.repair }} />
      </div>
    </article>
  );
}
