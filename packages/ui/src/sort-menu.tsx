/** Sorts a table on a phone, where its rows are cards and have no column headers to click. */
import { useSyncExternalStore } from "react";
import type { Sorting } from "./sort.ts";

/** The same width as for `.card-table` in `styles.css`. */
const narrowScreen = "(width < 48rem)";

function subscribe(listener: () => void): () => void {
  const query = matchMedia(narrowScreen);
  query.addEventListener("change", listener);
  return () => query.removeEventListener("change", listener);
}

interface SortMenuProps {
  /** The table's accessible name. */
  label: string;
  headers: readonly string[];
  sorting: Sorting | null;
  onSort: (next: Sorting | null) => void;
}

export function SortMenu({ label, headers, sorting, onSort }: SortMenuProps) {
  const isNarrow = useSyncExternalStore(
    subscribe,
    () => matchMedia(narrowScreen).matches,
    () => false,
  );
  if (!isNarrow || headers.length === 0) return null;
  const choices = headers.flatMap((by): Sorting[] => [
    { by, direction: "up" },
    { by, direction: "down" },
  ]);
  return (
    <select
      aria-label={`Sort ${label.toLowerCase()}`}
      value={choices.findIndex(({ by, direction }) => by === sorting?.by && direction === sorting.direction)}
      onChange={({ target }) => onSort(choices[Number(target.value)] ?? null)}
      className="mb-2 h-8 max-w-full rounded-md border bg-surface px-2 text-dense text-muted"
    >
      <option value={-1}>Default order</option>
      {choices.map(({ by, direction }, index) => (
        <option key={`${by} ${direction}`} value={index}>
          {by}, {direction === "up" ? "ascending" : "descending"}
        </option>
      ))}
    </select>
  );
}
