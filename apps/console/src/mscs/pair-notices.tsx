/** The notices above every tab of a pair: first those that need manual action, then protection and drift. */

import type { MscsCluster } from "@bulkhead/api/conditions";
import { absentNode, notProtected, type StuckNode, stuckNodes } from "@bulkhead/api/conditions";
import { plural } from "@bulkhead/core/format";
import { problemsOf } from "@bulkhead/core/problems";
import { buttonVariants } from "@bulkhead/ui/button-variants.ts";
import { CopyBlock } from "@bulkhead/ui/copy.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import { Fragment } from "react";
import { ActionButton } from "../actions/action-button.tsx";
import { formatList } from "../actions/effect.ts";
import { HowToFix } from "../alerts/how-to-fix.tsx";
import { Link } from "../link.tsx";
import { useFleet } from "../live/live-provider.tsx";
import { mscsViewPath } from "../paths.ts";
import { nodeAction, nodeBlockedBy, nodeVerbLabels } from "./actions/node-actions.ts";
import type { PairAction } from "./actions/pair-action.ts";
import { protectionView } from "./problem-places.ts";
import { fencedAt } from "./quorum/quorum-model.ts";

interface NoticesProps {
  cluster: MscsCluster;
  onAction(action: PairAction): void;
}

export function PairNotices({ cluster, onAction }: NoticesProps) {
  const absent = absentNode(cluster);
  return (
    <>
      {absent === null ? (
        stuckNodes(cluster).map((stuck) => (
          <FencingFailed key={stuck.node} cluster={cluster} stuck={stuck} onAction={onAction} />
        ))
      ) : (
        <NoQuorum cluster={cluster} node={absent} onAction={onAction} />
      )}
      <NotProtected cluster={cluster} />
      <DriftNotice cluster={cluster} />
      <StateUnknown cluster={cluster} />
    </>
  );
}

interface NodeProps extends NoticesProps {
  node: string;
}

function ConfirmOff({ cluster, node, onAction, label }: NodeProps & { label: string }) {
  return (
    <ActionButton
      needs="operate"
      size="sm"
      onClick={() => onAction(nodeAction("confirmOff", cluster, node))}
      blockedBy={nodeBlockedBy("confirmOff", cluster, node)}
    >
      {label}
    </ActionButton>
  );
}

function NoQuorum({ cluster, node, onAction }: NodeProps) {
  return (
    <Notice
      role="bad"
      title={`No group can run: ${cluster.viewFrom} has no quorum`}
      live
      action={<ConfirmOff cluster={cluster} node={node} onAction={onAction} label="Force quorum" />}
    >
      <p>
        Bring {node} or the witness back online. Alternatively, verify on site that {node} is powered off,
        then force quorum.
      </p>
    </Notice>
  );
}

interface FencingFailedProps extends NoticesProps {
  stuck: StuckNode;
}

/** The pair waits indefinitely until fencing succeeds or an admin confirms that the node is off. */
function FencingFailed({ cluster, onAction, stuck: { node, attempts, lastAt, groups } }: FencingFailedProps) {
  const at = fencedAt(lastAt);
  const peer = cluster.nodes.find(({ name }) => name !== node)?.name ?? "the other node";
  const what = groups.length > 0 ? formatList(groups) : "a group";
  return (
    <Notice
      role="bad"
      title={`${node} is unresponsive and could not be fenced`}
      live
      action={
        <ConfirmOff cluster={cluster} node={node} onAction={onAction} label={nodeVerbLabels.confirmOff} />
      }
    >
      <p>
        {plural(attempts, "attempt")} failed, the last one {at === null ? lastAt : <TimeAgo at={at} />}.{" "}
        {node} may still be running {what}. Running on both nodes would destroy data, so {peer} waits until{" "}
        {node} is confirmed to be off.
      </p>
      <p className="font-medium">
        Repair the fence device, and Pacemaker will retry. Alternatively, verify on site that {node} is
        powered off, then confirm it.
      </p>
      <p className="mt-1">
        Confirm only if you have checked it yourself. If {node} is still on, both nodes will run {what}.
      </p>
    </Notice>
  );
}

/** Shown as an error, because the next failure could stop the groups or run them on both nodes. */
function NotProtected({ cluster }: { cluster: MscsCluster }) {
  const problems = problemsOf(useFleet()?.problems ?? [], "mscs", cluster.name);
  const why = notProtected(cluster);
  if (why.length === 0) return null;
  const view = protectionView(cluster);
  return (
    <Notice
      role="bad"
      title="Not protected"
      action={
        <Link
          href={mscsViewPath(cluster.name, view)}
          scroll={false}
          className={buttonVariants({ size: "sm" })}
        >
          {view === "quorum" ? "View quorum and fencing" : `View ${view}`}
        </Link>
      }
    >
      {why.map((sentence) => {
        const problem = problems.find(({ fix, repair }) => repair && fix !== null && sentence.endsWith(fix));
        return (
          <Fragment key={sentence}>
            <p>{problem?.fix ? sentence.slice(0, -problem.fix.length) : sentence}</p>
            {problem ? <HowToFix of={problem} /> : null}
          </Fragment>
        );
      })}
    </Notice>
  );
}

/** Shown when Pacemaker's configuration was changed outside the fleet file. */
function DriftNotice({ cluster }: { cluster: MscsCluster }) {
  const differences = cluster.drift.length;
  if (differences === 0) return null;
  return (
    <Notice
      role="warn"
      title={`${plural(differences, "object")} changed manually in the Pacemaker configuration`}
      action={
        <Link
          href={mscsViewPath(cluster.name, "setup")}
          scroll={false}
          className={buttonVariants({ size: "sm" })}
        >
          View differences
        </Link>
      }
    />
  );
}

/** Shown when the groups' state is unknown, so that nobody assumes they are stopped and starts them again. */
function StateUnknown({ cluster: { view } }: { cluster: MscsCluster }) {
  if (view?.engineBlind === null) return null;
  return (
    <Notice role="unknown" title="The groups may still be running">
      <p>To see where they are running, run this as root on either node:</p>
      <CopyBlock label="Command" text="crm_mon --one-shot --inactive" className="mt-1.5 max-w-xl" />
    </Notice>
  );
}
