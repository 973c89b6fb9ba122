/** The action menu for a port rule, on one host or on all hosts. */
import { serviceId } from "@bulkhead/core/fleet";
import { type RuleVerb, ruleVerbs } from "@bulkhead/core/wlbs";
import { EllipsisMenu, MenuSeparator } from "@bulkhead/ui/menu.tsx";
import { CircleCheck, CircleSlash, Hourglass, MessageSquareText, Pencil } from "lucide-react";
import type { ReactNode } from "react";
import { ActionItem } from "../../actions/action-item.tsx";
import { goTo } from "../../navigation.ts";
import { wlbsFormPath } from "../../paths.ts";
import { queryBlockedBy, ruleQuery } from "../queries/queries.ts";
import type { ViewProps } from "../view-props.ts";
import {
  type RuleScope,
  ruleAction,
  ruleAllBlockedBy,
  ruleBlockedBy,
  ruleVerbLabel,
} from "./rule-actions.ts";

const icons: Record<RuleVerb, ReactNode> = {
  enable: <CircleCheck aria-hidden />,
  drain: <Hourglass aria-hidden />,
  disable: <CircleSlash aria-hidden />,
};

type RuleMenuProps = Pick<ViewProps, "onAction" | "onQuery"> & { scope: RuleScope };

export function RuleMenu({ scope, onAction, onQuery }: RuleMenuProps) {
  const { cluster, rule, host } = scope;
  const where = host ? `on ${host.node}` : "on all hosts";
  return (
    <EllipsisMenu label={`Actions for ${serviceId(cluster.name, rule.name)} ${where}`} variant="quiet">
      {ruleVerbs.map((verb) => (
        <ActionItem
          needs="operate"
          key={verb}
          icon={icons[verb]}
          label={ruleVerbLabel(verb, host === null)}
          reason={host ? ruleBlockedBy(verb, rule, host) : ruleAllBlockedBy(verb, rule, cluster)}
          onSelect={() => onAction(ruleAction(verb, scope))}
        />
      ))}
      <MenuSeparator />
      <ActionItem
        needs="see"
        icon={<MessageSquareText aria-hidden />}
        label={host ? "Query this host (queryport)" : "Query all hosts (queryport)"}
        reason={queryBlockedBy("queryport", host ? [host] : cluster.hosts)}
        onSelect={() => onQuery(ruleQuery(cluster, rule, host))}
      />
      <MenuSeparator />
      <ActionItem
        needs="deploy"
        icon={<Pencil aria-hidden />}
        label="Edit rule"
        onSelect={() => goTo(wlbsFormPath(cluster.name, "rule", rule.name))}
      />
    </EllipsisMenu>
  );
}
