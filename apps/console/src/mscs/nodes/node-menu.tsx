/** The pair's own commands for one node, on its card and on its page. */
import type { MscsCluster } from "@bulkhead/api/conditions";
import { AdvancedMenuGroup } from "@bulkhead/ui/menu.tsx";
import { ActionItem } from "../../actions/action-item.tsx";
import type { Control } from "../../jobs/service-control.tsx";
import { CommandIcon } from "../actions/command-icon.tsx";
import {
  commandVerbs,
  type NodeVerb,
  nodeAction,
  nodeBlockedBy,
  nodeVerbLabels,
} from "../actions/node-actions.ts";
import type { PairAction } from "../actions/pair-action.ts";

interface NodeProps {
  cluster: MscsCluster;
  name: string;
  onAction: (action: PairAction) => void;
}

function control(verb: NodeVerb, { cluster, name, onAction }: NodeProps): Control {
  return {
    needs: "operate",
    label: nodeVerbLabels[verb],
    reason: nodeBlockedBy(verb, cluster, name),
    onSelect: () => onAction(nodeAction(verb, cluster, name)),
  };
}

/** The command that a paused or unfenced node is waiting for. */
export function nodeRecovery(props: NodeProps): Control | null {
  const state = props.cluster.view?.nodes.find(({ name }) => name === props.name)?.state;
  if (state === "unclean") return { ...control("confirmOff", props), isUrgent: true };
  return state === "paused" ? control("resume", props) : null;
}

export function AdvancedNodeItems(props: NodeProps) {
  return (
    <AdvancedMenuGroup hint="To place groups or repair the pair by hand. Alerts stay on.">
      {(["keep", "drain", "resume", "evict", "rebuild", "confirmOff"] as const).map((verb) => (
        <ActionItem key={verb} {...control(verb, props)} icon={<CommandIcon verb={commandVerbs[verb]} />} />
      ))}
    </AdvancedMenuGroup>
  );
}
