/** Which node reported last, and when. */
import type { MscsCluster } from "@bulkhead/api/conditions";
import { State } from "@bulkhead/ui/state.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";

interface LastReportProps {
  cluster: MscsCluster;
  /** On cards below a fresh report's own line: said only when what the card shows may no longer hold. */
  onlyOld?: boolean;
  /** Below the title "Last report", which need not be repeated. */
  isTitled?: boolean;
}

export function LastReport({ cluster, onlyOld = false, isTitled = false }: LastReportProps) {
  if (cluster.viewAt === null) return <span className="text-[12px] text-muted">No report yet</span>;
  const isBlind = cluster.view?.engineBlind !== null;
  if (onlyOld && !isBlind) return null;
  return (
    <span className="inline-flex flex-wrap items-baseline gap-x-1.5 text-[12px] text-muted">
      {isBlind ? <State role="unknown" word="no answer" /> : null}
      <span>
        {isTitled ? "" : "Reported "}
        {cluster.viewFrom === null ? "" : `by ${cluster.viewFrom} `}
        <TimeAgo at={cluster.viewAt} />
      </span>
    </span>
  );
}
