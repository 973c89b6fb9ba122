/** How long a state has lasted, with its start in a tooltip. */
import { duration, instant } from "@bulkhead/core/format";
import { useNow } from "@bulkhead/ui/time-ago.tsx";

export function Since({ at }: { at: number }) {
  return (
    <time dateTime={new Date(at).toISOString()} title={instant(at)} className="whitespace-nowrap">
      for {duration(useNow() - at)}
    </time>
  );
}
