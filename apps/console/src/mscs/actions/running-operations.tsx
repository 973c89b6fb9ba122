/** Lists running and recently failed operations above every view of the pair. */
import type { MscsCluster } from "@bulkhead/api/conditions";
import { Disclosure } from "@bulkhead/ui/disclosure.tsx";
import { StateIcon } from "@bulkhead/ui/state.tsx";
import { TimeAgo, useNow } from "@bulkhead/ui/time-ago.tsx";
import { OperationProgress } from "./operation-progress.tsx";
import { commandText, operationStates } from "./operation-text.ts";

/** How long a failed operation stays listed. */
const failureVisibleMs = 10 * 60_000;

export function RunningOperations({ cluster }: { cluster: MscsCluster }) {
  const now = useNow();
  const wasDoneLater = ({ order, startedAt }: MscsCluster["acts"][number]): boolean =>
    cluster.acts.some(
      (operation) =>
        operation.state === "done" &&
        operation.startedAt > startedAt &&
        commandText(cluster.name, operation.order) === commandText(cluster.name, order),
    );
  const shown = cluster.acts.filter(
    (operation) =>
      operation.state === "running" ||
      (operation.state !== "done" &&
        now - (operation.endedAt ?? 0) < failureVisibleMs &&
        !wasDoneLater(operation)),
  );
  if (shown.length === 0) return null;
  return (
    <ul aria-label="Operations in progress" className="grid divide-y rounded-md border bg-surface">
      {shown.map((operation) => (
        <li key={operation.id} className="grid gap-1 px-3 py-2">
          <p className="flex flex-wrap items-baseline gap-x-3">
            <span className="inline-flex items-center gap-2 font-medium">
              <StateIcon role={operationStates[operation.state].role} />{" "}
              {commandText(cluster.name, operation.order)}
            </span>
            <span className="min-w-0 flex-1 basis-48 text-dense">{operation.message}</span>
            <span className="text-[12px] text-muted">
              by {operation.by}, on {operation.node}, <TimeAgo at={operation.startedAt} />
            </span>
          </p>
          <Disclosure summary={`${operationStates[operation.state].word}: show steps`}>
            <OperationProgress operation={operation} />
          </Disclosure>
        </li>
      ))}
    </ul>
  );
}
