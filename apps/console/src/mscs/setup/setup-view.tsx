/** A pair's Configuration tab: its policy, maintenance mode, drift and fleet file section. */

import { type MscsCluster, maintenanceText } from "@bulkhead/api/conditions";
import { needsFencing } from "@bulkhead/core/mscs";
import { yamlSnippetAt } from "@bulkhead/spec/document";
import { CopyBlock, CopyValue } from "@bulkhead/ui/copy.tsx";
import { Disclosure } from "@bulkhead/ui/disclosure.tsx";
import { DefinitionList, Section } from "@bulkhead/ui/page.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import { Pencil } from "lucide-react";
import type { ReactNode } from "react";
import { ActionLink } from "../../actions/action-link.tsx";
import { useFleetFile } from "../../fleet-file/use-fleet-file.ts";
import { pairFormPath } from "../../paths.ts";
import { CommandButton } from "../actions/command-controls.tsx";
import type { PairViewProps } from "../pair-view-props.ts";
import { Drift } from "./drift.tsx";
import { PolicyTable } from "./policy-table.tsx";

export function SetupView({ cluster, onAction }: PairViewProps) {
  return (
    <>
      <Section
        title="Pair"
        note="As deployed."
        actions={
          <ActionLink needs="deploy" href={pairFormPath(cluster.name)} size="sm">
            <Pencil aria-hidden /> Edit pair
          </ActionLink>
        }
      >
        <DefinitionList items={parameters(cluster)} className="sm:grid-cols-[170px_minmax(0,1fr)]" />
      </Section>
      <Maintenance cluster={cluster} onAction={onAction} />
      <Drift cluster={cluster} onAction={onAction} />
      <Section title="Groups and resources" note="Default values are shown in gray.">
        <PolicyTable cluster={cluster} />
      </Section>
      <YamlSnippet name={cluster.name} />
    </>
  );
}

function parameters(cluster: MscsCluster): { term: string; value: ReactNode }[] {
  const { witness, fencing, engine, tokenMs } = cluster;
  return [
    {
      term: "Cluster stack",
      value:
        engine === "adopted"
          ? "adopted: membership, quorum, fencing and options remain as configured outside Bulkhead"
          : "Pacemaker and Corosync, set up by Bulkhead",
    },
    {
      term: "Token timeout",
      value: tokenMs ? `a node is considered down after ${tokenMs} ms without a heartbeat` : "unknown",
    },
    {
      term: "Witness",
      value: witness ? (
        <>
          {witness.node} <CopyValue value={witness.address} />
        </>
      ) : (
        <State role="bad" word="none" />
      ),
    },
    {
      term: "Fencing",
      value: fencing ? (
        <FencingPolicy fencing={fencing} />
      ) : (
        <State
          role={needsFencing(cluster.groups) ? "bad" : "off"}
          word="none: shared disks are not allowed"
        />
      ),
    },
    {
      term: "Networks",
      value:
        cluster.networks
          .map(({ name, subnet, link }) => `${name} (${subnet}${link === null ? "" : `, link ${link}`})`)
          .join(", ") || "none defined",
    },
    { term: "CIB epoch", value: cluster.view?.cibEpoch ? <CopyValue value={cluster.view.cibEpoch} /> : "–" },
  ];
}

function FencingPolicy({ fencing }: { fencing: NonNullable<MscsCluster["fencing"]> }) {
  return (
    <>
      <span className="font-mono text-[0.93em]">{fencing.summary ?? fencing.agent}</span>
      {fencing.nodes.length > 0 ? ` for ${fencing.nodes.join(" and ")}` : null}
    </>
  );
}

function Maintenance({ cluster, onAction }: Pick<PairViewProps, "cluster" | "onAction">) {
  const isOn = cluster.view?.isMaintenance === true;
  return (
    <Section title="Maintenance mode" note="Advanced">
      <div className="flex flex-wrap items-center gap-x-4 gap-y-2">
        <State role={isOn ? "warn" : "off"} word={isOn ? "On" : "Off"} />
        <p className="min-w-0 flex-1 basis-64 text-dense text-muted">
          {isOn
            ? maintenanceText
            : "Use maintenance mode to update Pacemaker or Corosync while groups keep running. Nothing is monitored while it is on. To work on one machine, take it out of service instead."}
        </p>
        <CommandButton
          cluster={cluster}
          object={{ kind: "pair", name: cluster.name }}
          verb="maintenance"
          mode={isOn ? "off" : "on"}
          onAction={onAction}
        />
      </div>
    </Section>
  );
}

/** Shows the pair's section of the deployed fleet file. */
function YamlSnippet({ name }: { name: string }) {
  const file = useFleetFile();
  let text: string | null = null;
  try {
    text = file.data ? yamlSnippetAt(file.data.yaml, ["mscs", name]) : null;
  } catch {
    return null;
  }
  if (text === null) return null;
  return (
    <Disclosure summary={`${name} as YAML`}>
      <CopyBlock label="Fleet file" text={text} />
    </Disclosure>
  );
}
