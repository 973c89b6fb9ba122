/** Pair commands as menu items and buttons. */
import type { MscsCluster } from "@bulkhead/api/conditions";
import {
  type CommandIcon as IconName,
  type MscsVerb,
  type PairCommand,
  pairCommandSpec,
} from "@bulkhead/core/mscs";
import {
  ArrowLeftRight,
  ArrowUp,
  Copy,
  Eraser,
  LogOut,
  type LucideIcon,
  Pause,
  Play,
  PowerOff,
  RotateCw,
  Square,
  Undo2,
  Wrench,
  Zap,
} from "lucide-react";
import type { ReactNode } from "react";
import { ActionButton } from "../../actions/action-button.tsx";
import { ActionItem } from "../../actions/action-item.tsx";
import type { PairAction } from "./pair-action.ts";
import { pairChoice, pairChoices, type WantedCommand } from "./pair-choices.ts";

const icons: Record<IconName, LucideIcon> = {
  bolt: Zap,
  copy: Copy,
  eraser: Eraser,
  exit: LogOut,
  pause: Pause,
  play: Play,
  power: PowerOff,
  rotate: RotateCw,
  stop: Square,
  swap: ArrowLeftRight,
  undo: Undo2,
  up: ArrowUp,
  wrench: Wrench,
};

function CommandIcon({ verb }: { verb: MscsVerb }): ReactNode {
  const Icon = icons[pairCommandSpec(verb).menu.icon];
  return <Icon aria-hidden />;
}

export interface CommandProps {
  cluster: MscsCluster;
  onAction: (action: PairAction) => void;
}

/** @param except A command that has a button beside the menu. */
export function CommandItems({
  cluster,
  onAction,
  object,
  except,
}: CommandProps & Pick<PairCommand, "object"> & { except?: MscsVerb }): ReactNode {
  const choices = pairChoices(cluster, object).filter(({ verb }) => verb !== except);
  return choices.map((choice) => (
    <ActionItem
      key={choice.label}
      needs="operate"
      icon={<CommandIcon verb={choice.verb} />}
      label={choice.label}
      reason={choice.blockedBy()}
      onSelect={() => onAction(choice.build())}
    />
  ));
}

export function CommandButton({ cluster, onAction, ...command }: CommandProps & WantedCommand): ReactNode {
  const choice = pairChoice(cluster, command);
  if (!choice) return null;
  return (
    <ActionButton needs="operate" blockedBy={choice.blockedBy()} onClick={() => onAction(choice.build())}>
      <CommandIcon verb={choice.verb} /> {choice.label}
    </ActionButton>
  );
}
