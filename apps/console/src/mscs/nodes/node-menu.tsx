/** The pair's own commands for one node, on its card and on its page. */
import { AdvancedMenuGroup } from "@bulkhead/ui/menu.tsx";
import type { Control } from "../../jobs/service-control.tsx";
import { CommandItems, type CommandProps } from "../actions/command-controls.tsx";
import { pairChoice } from "../actions/pair-choices.ts";

type NodeProps = CommandProps & { name: string };

/** The command that a paused or unfenced node is waiting for. */
export function nodeRecovery({ cluster, name, onAction }: NodeProps): Control | null {
  const state = cluster.view?.nodes.find((node) => node.name === name)?.state;
  const verb = state === "unclean" ? "confirmOff" : state === "paused" ? "resume" : null;
  const choice = verb && pairChoice(cluster, { verb, object: { kind: "node", name } });
  if (!choice) return null;
  const onSelect = () => onAction(choice.build());
  return {
    needs: "operate",
    label: choice.label,
    reason: choice.blockedBy(),
    onSelect,
    isUrgent: state === "unclean",
  };
}

export function AdvancedNodeItems({ name, ...props }: NodeProps) {
  return (
    <AdvancedMenuGroup hint="To place groups or repair the pair by hand. Alerts stay on.">
      <CommandItems {...props} object={{ kind: "node", name }} />
    </AdvancedMenuGroup>
  );
}
