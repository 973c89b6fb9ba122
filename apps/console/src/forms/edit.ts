/** A form's change to the fleet file. */

import { type Path, type PlainMap, plainAt, setAt } from "@bulkhead/core/draft/plain-data";
import { mergeData } from "../fleet-file/merge.ts";

export interface Edit {
  /** For the draft's list of changes, such as "Add port rule https to web". */
  summary: string;
  /** The whole fleet file after the edit. */
  file: PlainMap;
}

/**
 * Writes a form's output into the object at `path`. Only values that the user changed are written, so the others stay as they are in
 * the file, even where the form would write them differently (by omitting a default, for example).
 * @param output The form's output without any edits, and with them.
 */
export function withOutput(
  file: PlainMap,
  path: Path,
  output: { before: PlainMap; now: PlainMap },
): PlainMap {
  const written = plainAt(file, ...path);
  const { before, now } = output;
  const value =
    written === undefined ? now : mergeData({ base: before, theirs: written, mine: now }, "mine").value;
  return setAt(file, path, value);
}
