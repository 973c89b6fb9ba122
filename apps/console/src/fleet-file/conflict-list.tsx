/** Lists the values that two edits changed differently. */

import type { Plain } from "@bulkhead/core/draft/plain-data";
import { inlineYaml } from "@bulkhead/spec/document";
import type { Conflict } from "./merge.ts";

const valueText = (value: Plain | undefined) => (value === undefined ? "removed" : inlineYaml(value));

/** @param theirLabel Names the other edit, such as "Deployed". */
export function ConflictList({
  conflicts,
  theirLabel,
}: {
  conflicts: readonly Conflict[];
  theirLabel: string;
}) {
  return (
    <ul aria-label="Conflicts" className="my-1 grid gap-2 text-dense wrap-anywhere">
      {conflicts.map(({ path, theirs, mine }) => (
        <li key={path.join("/")}>
          <p className="font-mono font-medium">{path.join(".")}</p>
          <dl className="grid grid-cols-[auto_minmax(0,1fr)] gap-x-3">
            <dt>{theirLabel}:</dt>
            <dd className="font-mono">{valueText(theirs)}</dd>
            <dt>Yours:</dt>
            <dd className="font-mono">{valueText(mine)}</dd>
          </dl>
        </li>
      ))}
    </ul>
  );
}
