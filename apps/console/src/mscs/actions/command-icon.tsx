/** The icon of a pair command in menus and on buttons. */
import { type CommandIcon as IconName, type MscsVerb, pairCommandSpec } from "@bulkhead/core/mscs";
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

export function CommandIcon({ verb }: { verb: MscsVerb }): ReactNode {
  const Icon = icons[pairCommandSpec(verb).menu.icon];
  return <Icon aria-hidden />;
}
