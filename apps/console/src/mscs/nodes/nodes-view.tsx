/** A pair's Nodes tab: both nodes side by side, and the witness. */

import { withoutWitness } from "@bulkhead/core/mscs";
import { CopyValue } from "@bulkhead/ui/copy.tsx";
import { Section } from "@bulkhead/ui/page.tsx";
import { NodeLink } from "../../node-link.tsx";
import { MachineState } from "../../states/machine-state.tsx";
import type { PairViewProps } from "../pair-view-props.ts";
import { NodeCard } from "./node-card.tsx";

export function NodesView({ cluster, onAction }: PairViewProps) {
  const { witness } = cluster;
  return (
    <>
      <Section title="Nodes" note="Either node can run any group, unless possible owners are set.">
        <div className="grid grid-cols-[minmax(0,1fr)] gap-3 lg:grid-cols-2">
          {cluster.nodes.map((node) => (
            <NodeCard key={node.name} cluster={cluster} node={node} onAction={onAction} />
          ))}
        </div>
      </Section>
      <Section title="Witness" note="The witness casts the third vote and does not run groups.">
        {witness === null ? (
          <p className="text-muted">No witness: {withoutWitness}. Add a witness to the fleet file.</p>
        ) : (
          <p className="flex flex-wrap items-center gap-x-4 gap-y-1 rounded-md border bg-surface px-4 py-3">
            <NodeLink name={witness.node} className="font-medium" />
            <CopyValue value={witness.address} />
            <MachineState name={witness.node} />
          </p>
        )}
      </Section>
    </>
  );
}
