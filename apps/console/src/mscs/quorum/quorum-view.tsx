/** A pair's Quorum tab: votes, the witness connection, fence devices and fence history. */

import { type MscsCluster, notProtected } from "@bulkhead/api/conditions";
import { fenceSentence } from "@bulkhead/core/incidents";
import { needsFencing } from "@bulkhead/core/mscs";
import { type Column, DataTable } from "@bulkhead/ui/data-table.tsx";
import { Section, SummaryList } from "@bulkhead/ui/page.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import { ActionLink } from "../../actions/action-link.tsx";
import { Advice } from "../../how-to-fix.tsx";
import { pairFormPath } from "../../paths.ts";
import { LastReport } from "../last-report.tsx";
import type { PairViewProps } from "../pair-view-props.ts";
import { type FenceDevice, fenceCondition, fencedAt, protectionText, tlsText } from "./quorum-model.ts";
import { QuorumVotes } from "./quorum-votes.tsx";

type Fence = NonNullable<MscsCluster["view"]>["fenceHistory"][number];

export function QuorumView({ cluster }: PairViewProps) {
  const edit = (
    <ActionLink needs="deploy" href={pairFormPath(cluster.name)} size="sm">
      Edit witness and fencing
    </ActionLink>
  );
  return (
    <>
      <Section
        title="Quorum"
        note="Groups keep running as long as two of the three votes are present."
        actions={<LastReport cluster={cluster} onlyOld />}
      >
        <div className="grid gap-4">
          <QuorumVotes cluster={cluster} />
          <Protection cluster={cluster} />
          <WitnessDetails cluster={cluster} />
        </div>
      </Section>
      <Section
        title="Fencing"
        note="An unresponsive node is powered off or reset before its groups start on the other node. Its devices are tried in this order."
        actions={edit}
      >
        <DataTable
          label={`Fence devices of ${cluster.name}`}
          columns={deviceColumns}
          rows={cluster.view?.fencing ?? []}
          rowKey={({ device }) => device}
          empty={<NoDevices cluster={cluster} />}
        />
      </Section>
      <Section title="Fence history" note="Nodes that were powered off or reset.">
        <DataTable
          label={`Fence history of ${cluster.name}`}
          columns={fenceColumns}
          rows={cluster.view?.fenceHistory ?? []}
          rowKey={(fence) => `${fence.target} ${fence.action} ${fence.completed}`}
          empty="No node has been fenced since Pacemaker started."
          exportable
        />
      </Section>
    </>
  );
}

function Protection({ cluster }: { cluster: MscsCluster }) {
  const risks = notProtected(cluster);
  const { role, text } = protectionText(cluster);
  return (
    <div className="grid gap-1">
      <p>
        <State role={role} word={text} className="font-medium whitespace-normal!" />
      </p>
      {risks.length > 0 ? (
        <ul aria-label="Protection problems" className="grid list-disc gap-1 pl-9">
          {risks.map((sentence) => (
            <li key={sentence}>
              <Advice of={sentence} />
            </li>
          ))}
        </ul>
      ) : null}
    </div>
  );
}

function WitnessDetails({ cluster }: { cluster: MscsCluster }) {
  const { witness, view } = cluster;
  const tls = tlsText(cluster);
  return (
    <SummaryList
      items={[
        {
          term: "Witness",
          value: witness ? `${witness.node} at ${witness.address}` : <State role="bad" word="none" />,
        },
        ...(view?.witness.why ? [{ term: "Reason for not voting", value: view.witness.why }] : []),
        { term: "Witness connection", value: <State role={tls.role} word={tls.word} /> },
        {
          term: "Witness agent",
          value: witness ? (
            <State
              role={witness.online ? "ok" : "unknown"}
              word={witness.online ? "Connected" : "Not connected"}
            />
          ) : (
            "–"
          ),
        },
      ]}
    />
  );
}

function NoDevices({ cluster }: { cluster: MscsCluster }) {
  const agent = cluster.fencing?.agent;
  if (cluster.view?.engineBlind)
    return <span>Pacemaker is not responding, so its fence devices are unknown.</span>;
  if (agent === "watchdog")
    return <span>Watchdog fencing is not active. It begins when sbd runs on both nodes.</span>;
  if (agent) return <span>{agent} is deployed, but Pacemaker has not reported a device yet.</span>;
  if (!needsFencing(cluster.groups))
    return <span>No fence devices, and none are needed: the witness decides which node continues.</span>;
  return (
    <span>
      No fence devices. Without fencing, an unresponsive node could keep writing while its groups run on the
      other node, so shared disks are not allowed. Add a fence agent such as fence_ipmilan, or watchdog
      fencing, to the fleet file.
    </span>
  );
}

const deviceColumns: Column<FenceDevice>[] = [
  {
    header: "Device",
    value: ({ device }) => device,
    cell: ({ device }) => <span className="font-medium">{device}</span>,
  },
  {
    header: "Last result",
    value: (device) => fenceCondition(device).word,
    cell: (device) => <State role={fenceCondition(device).role} word={fenceCondition(device).word} />,
  },
  {
    header: "Message",
    value: ({ why }) => why,
    cell: (device) => fenceCondition(device).why ?? "",
  },
];

const fenceColumns: Column<Fence>[] = [
  { header: "Event", csvHeader: null, isSentence: true, value: fenceSentence },
  { header: "Node", value: (fence) => fence.target, isHidden: true },
  { header: "Action", value: (fence) => fence.action, isHidden: true },
  {
    header: "Status",
    value: (fence) => fence.status,
    cell: (fence) => (
      <State
        role={fence.status === "success" ? "ok" : fence.status === "pending" ? "active" : "bad"}
        word={fence.status}
        className="capitalize"
      />
    ),
  },
  {
    header: "Completed",
    value: (fence) => fence.completed,
    cell: (fence) => <FenceTime text={fence.completed} />,
  },
];

function FenceTime({ text }: { text: string }) {
  const at = fencedAt(text);
  return at === null ? text : <TimeAgo at={at} />;
}
