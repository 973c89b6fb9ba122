/** The entry of menus that announces planned work on the node, cluster or pair. */
import { CalendarClock } from "lucide-react";
import { goTo } from "../navigation.ts";
import { workPath } from "../places.ts";
import { ActItem } from "./act-item.tsx";

export function WorkItem({ on }: { on: string }) {
  return (
    <ActItem
      needs="operate"
      icon={<CalendarClock aria-hidden />}
      label="Plan work"
      reason={null}
      onSelect={() => goTo(workPath(on))}
    />
  );
}
