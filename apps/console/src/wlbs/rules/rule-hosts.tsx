/** Shows one port rule on every host: state, probe result, load, share, connections and actions. */

import type { WlbsRule } from "@bulkhead/api/conditions";
import { serviceId } from "@bulkhead/core/fleet";
import { percent } from "@bulkhead/core/format";
import { type Column, DataTable } from "@bulkhead/ui/data-table.tsx";
import { ConditionView } from "../../states/condition-view.tsx";
import { RuleMenu } from "../actions/rule-menu.tsx";
import { bucketCount } from "../buckets/bucket-model.ts";
import { HostName, ShareBar } from "../buckets/share-bar.tsx";
import type { ViewProps } from "../view-props.ts";
import { type RuleOnHost, ruleOnHosts } from "./rule-shares.ts";

function columnsFor(rule: WlbsRule): Column<RuleOnHost>[] {
  const loadHeader = rule.mode === "single" ? "Priority" : "Weight";
  return [
    {
      header: "Host",
      value: ({ host }) => host.node,
      cell: ({ host }) => <HostName {...host} />,
    },
    {
      header: "Rule state",
      value: ({ condition }) => condition.word,
      cell: ({ condition }) => <ConditionView condition={condition} wide />,
    },
    { header: loadHeader, value: ({ load }) => load, align: "right" },
    {
      header: "Share",
      value: ({ share }) => share.owned / bucketCount,
      className: "min-w-32",
      cell: ({ share }) => (
        <span className="flex items-center gap-2">
          <ShareBar share={share} className="min-w-12 flex-1" />
          <span className="w-13 text-right">{percent(share.owned, bucketCount)}</span>
        </span>
      ),
    },
    { header: "Connections", value: ({ view }) => view?.openConnections ?? null, align: "right" },
  ];
}

export function RuleHosts({ cluster, rule, onAction, onQuery }: ViewProps & { rule: WlbsRule }) {
  const rows = ruleOnHosts(cluster, rule);
  const actions: Column<RuleOnHost> = {
    header: "",
    cell: ({ host }) => <RuleMenu scope={{ cluster, rule, host }} onAction={onAction} onQuery={onQuery} />,
    align: "right",
    isMenu: true,
  };
  return (
    <DataTable
      label={`${serviceId(cluster.name, rule.name)} by host`}
      columns={[...columnsFor(rule), actions]}
      rows={rows}
      rowKey={({ host }) => host.node}
    />
  );
}
