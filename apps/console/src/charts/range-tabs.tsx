/** The time range of a page's charts, which is part of its URL. */
import { useSearchParams } from "../navigation.ts";
import { ViewTabs } from "../shell/view-tabs.tsx";

const ranges = ["hour", "day", "week", "month"] as const;

export function useRange(): (typeof ranges)[number] {
  const wanted = useSearchParams().get("range");
  return ranges.find((id) => id === wanted) ?? "hour";
}

export function RangeTabs({ path }: { path: string }) {
  const tabs = ranges.map((id) => ({ id, label: `Last ${id}`, href: `${path}&range=${id}` }));
  return <ViewTabs label="Time range" tabs={tabs} here={useRange()} />;
}
