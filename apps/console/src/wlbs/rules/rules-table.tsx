/** The table of a cluster's port rules: their ports, load distribution and state on the hosts. */

import { type Condition, serviceCondition, type WlbsCluster, type WlbsRule } from "@bulkhead/api/conditions";
import { serviceId } from "@bulkhead/core/fleet";
import { portText } from "@bulkhead/core/wlbs";
import { type Column, DataTable } from "@bulkhead/ui/data-table.tsx";
import { TwoLines } from "@bulkhead/ui/two-lines.tsx";
import { wlbsViewPath } from "../../paths.ts";
import { ConditionView } from "../../states/condition-view.tsx";
import { useServices } from "../../states/service-states.ts";
import { TextLink } from "../../text-link.tsx";
import { RuleMenu } from "../actions/rule-menu.tsx";
import { DistributionBar } from "../buckets/distribution-bar.tsx";
import { hostNameLookup } from "../cluster-model.ts";
import { conditionLines } from "../hosts/condition-lines.ts";
import { ConditionList } from "../hosts/condition-list.tsx";
import { sumKnown } from "../hosts/totals.ts";
import type { ViewProps } from "../view-props.ts";
import { protocolText } from "./rule-ports.ts";
import { type RuleOnHost, ruleOnHosts } from "./rule-shares.ts";
import { affinityShort, modeText, probeText, sharingText } from "./rule-text.ts";

interface Row {
  cluster: WlbsCluster;
  rule: WlbsRule;
  condition: Condition;
  hosts: RuleOnHost[];
}

const withNodeNames = (hosts: readonly RuleOnHost[]) =>
  hosts.map(({ host, condition }) => ({ node: host.node, condition }));

const columns: Column<Row>[] = [
  {
    header: "Rule",
    value: ({ rule }) => rule.name,
    cell: ({ cluster, rule }) => (
      <TextLink href={wlbsViewPath(cluster.name, "rules", rule.name)} scroll={false}>
        {`${cluster.name}/${rule.name}`}
      </TextLink>
    ),
  },
  {
    header: "State",
    value: ({ condition }) => condition.word,
    cell: ({ condition }) => <ConditionView condition={condition} />,
  },
  {
    header: "Hosts",
    value: ({ hosts }) =>
      conditionLines(withNodeNames(hosts))
        .map(({ word, who }) => `${word}: ${who}`)
        .join("; "),
    cell: ({ cluster, rule, hosts }) => (
      <ConditionList
        hosts={withNodeNames(hosts)}
        label={`State of ${serviceId(cluster.name, rule.name)} by host`}
      />
    ),
    className: "min-w-48",
  },
  {
    header: "Ports",
    value: ({ rule }) => rule.startPort,
    cell: ({ rule }) => (
      <span className={rule.morePorts ? "block max-w-48" : "whitespace-nowrap"}>
        <span className="text-muted">{protocolText(rule)}</span> {portText(rule)}
      </span>
    ),
  },
  {
    header: "Virtual IP",
    value: ({ rule }) => rule.vip ?? "all",
    cell: ({ rule }) => (rule.vip ? <span className="font-mono text-[0.93em]">{rule.vip}</span> : "all"),
  },
  {
    header: "Filtering",
    className: "md:min-w-28",
    value: ({ rule }) => rule.mode,
    cell: ({ cluster, rule }) => (
      <TwoLines first={modeText[rule.mode]} second={sharingText(rule, hostNameLookup(cluster))} />
    ),
  },
  { header: "Affinity", value: ({ rule }) => affinityShort(rule) },
  {
    header: "Probe",
    value: ({ rule }) => probeText(rule),
    cell: ({ rule }) => <span className="block max-w-44 truncate">{probeText(rule)}</span>,
  },
  {
    header: "Distribution",
    className: "min-w-36",
    cell: ({ rule, hosts }) =>
      rule.mode === "disabled" ? (
        <span className="text-muted">blocked</span>
      ) : (
        <DistributionBar shares={hosts.map(({ share }) => share)} />
      ),
  },
  {
    header: "Connections",
    csvHeader: "Open",
    value: ({ hosts }) => sumKnown(hosts.map(({ view }) => view?.openConnections)),
    align: "right",
  },
];

/** @param current The rule whose details are shown below the table. */
export function RulesTable({ cluster, onAction, onQuery, current }: ViewProps & { current: string | null }) {
  const services = useServices();
  const actions: Column<Row> = {
    header: "",
    cell: ({ rule }) => (
      <RuleMenu scope={{ cluster, rule, host: null }} onAction={onAction} onQuery={onQuery} />
    ),
    align: "right",
    isMenu: true,
  };
  return (
    <DataTable
      label={`Port rules of ${cluster.name}`}
      columns={[...columns, actions]}
      rows={cluster.rules.map(
        (rule): Row => ({
          cluster,
          rule,
          condition: serviceCondition(services, cluster.name, rule.name),
          hosts: ruleOnHosts(cluster, rule),
        }),
      )}
      rowKey={({ rule }) => rule.name}
      currentKey={current}
      empty="No port rules, so the default host handles all traffic. Add port rules to the fleet file to balance the load."
      exportable
    />
  );
}
