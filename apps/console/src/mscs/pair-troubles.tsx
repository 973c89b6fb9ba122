/** What is wrong with a pair, above every view of it: first what waits for a person, then what the next failure would cost. */
import type { MscsCluster } from "@bulkhead/api/conditions";
import {
  absentNode,
  confirmOffLine,
  notProtected,
  type StuckNode,
  stuckNodes,
} from "@bulkhead/api/conditions";
import { plural } from "@bulkhead/core/format";
import { buttonLook } from "@bulkhead/ui/button-look.ts";
import { CopyBlock } from "@bulkhead/ui/copy.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import { ActButton } from "../acts/act-button.tsx";
import { listed } from "../acts/consequence.ts";
import { Link } from "../link.tsx";
import { mscsViewPath } from "../places.ts";
import { nodeAct, nodeBlockedBy, nodeVerbLabels } from "./acts/node-acts.ts";
import type { PairAct } from "./acts/pair-act.ts";
import { fencedAt } from "./quorum/quorum-model.ts";
import { weaknessView } from "./troubles.ts";

interface TroublesProps {
  cluster: MscsCluster;
  onAct(act: PairAct): void;
}

export function PairTroubles({ cluster, onAct }: TroublesProps) {
  const absent = absentNode(cluster);
  return (
    <>
      {absent === null ? (
        stuckNodes(cluster).map((stuck) => (
          <Stuck key={stuck.node} cluster={cluster} stuck={stuck} onAct={onAct} />
        ))
      ) : (
        <NoQuorum cluster={cluster} node={absent} onAct={onAct} />
      )}
      <NotProtected cluster={cluster} />
      <Drifted cluster={cluster} />
      <Blind cluster={cluster} />
    </>
  );
}

interface NodeProps extends TroublesProps {
  node: string;
}

function ConfirmOff({ cluster, node, onAct, label }: NodeProps & { label: string }) {
  return (
    <ActButton
      needs="operate"
      size="sm"
      onClick={() => onAct(nodeAct("confirmOff", cluster, node))}
      blockedBy={nodeBlockedBy("confirmOff", cluster, node)}
    >
      {label}
    </ActButton>
  );
}

function NoQuorum({ cluster, node, onAct }: NodeProps) {
  return (
    <Notice
      role="bad"
      title={`No group runs: ${cluster.viewFrom} has no quorum`}
      live
      action={<ConfirmOff cluster={cluster} node={node} onAct={onAct} label="Force quorum" />}
    >
      <p>
        Bring {node} or the witness back. Or make sure on site that {node} is powered off, then force quorum
        here or with
      </p>
      <CopyBlock label="Command" text={confirmOffLine(cluster.name, node)} className="mt-1.5 max-w-xl" />
    </Notice>
  );
}

interface StuckProps extends TroublesProps {
  stuck: StuckNode;
}

/** The pair waits for ever until it is told that the node is off. */
function Stuck({ cluster, onAct, stuck: { node, attempts, lastAt, groups } }: StuckProps) {
  const at = fencedAt(lastAt);
  const peer = cluster.nodes.find(({ name }) => name !== node)?.name ?? "the other node";
  const what = groups.length > 0 ? listed(groups) : "a group";
  return (
    <Notice
      role="bad"
      title={`${node} is lost and could not be switched off`}
      live
      action={<ConfirmOff cluster={cluster} node={node} onAct={onAct} label={nodeVerbLabels.confirmOff} />}
    >
      <p>
        {plural(attempts, "attempt")} failed, the last one {at === null ? lastAt : <TimeAgo at={at} />}.{" "}
        {node} may still run {what}. Running it on both nodes would destroy data, so {peer} waits until {node}{" "}
        is off for certain.
      </p>
      <p className="font-medium">
        Repair the fence device: Pacemaker keeps trying. Or make sure on site that {node} is powered off, then
        confirm it here or with
      </p>
      <CopyBlock label="Command" text={confirmOffLine(cluster.name, node)} className="mt-1.5 max-w-xl" />
      <p className="mt-1">
        Only confirm what you have seen yourself: if {node} is still on, both nodes will run {what}.
      </p>
    </Notice>
  );
}

/** Red, on every view: the next failure may stop the groups, or let both nodes run them. */
function NotProtected({ cluster }: { cluster: MscsCluster }) {
  const why = notProtected(cluster);
  if (why.length === 0) return null;
  const view = weaknessView(cluster);
  return (
    <Notice
      role="bad"
      title="Not protected"
      action={
        <Link href={mscsViewPath(cluster.name, view)} scroll={false} className={buttonLook({ size: "sm" })}>
          {view === "nodes" ? "Show the nodes" : "Show quorum and fencing"}
        </Link>
      }
    >
      {why.map((sentence) => (
        <p key={sentence}>{sentence}</p>
      ))}
    </Notice>
  );
}

/** Somebody has changed the engine beside the fleet file. */
function Drifted({ cluster }: { cluster: MscsCluster }) {
  const differences = cluster.drift.length;
  if (differences === 0) return null;
  return (
    <Notice
      role="warn"
      title={`${plural(differences, "object")} changed by hand in Pacemaker's configuration`}
      action={
        <Link
          href={mscsViewPath(cluster.name, "setup")}
          scroll={false}
          className={buttonLook({ size: "sm" })}
        >
          Show differences
        </Link>
      }
    />
  );
}

/** Nobody tells what runs. That is no reason to start it twice. */
function Blind({ cluster: { view } }: { cluster: MscsCluster }) {
  if (view?.engineBlind === null) return null;
  return (
    <Notice role="unknown" title="The groups may still be running">
      <p>To see what runs where, run this as root on one of the nodes:</p>
      <CopyBlock label="Command" text="crm_mon --one-shot --inactive" className="mt-1.5 max-w-xl" />
    </Notice>
  );
}
