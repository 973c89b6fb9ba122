/** Adds changes to the draft, and keeps it up to date with what others deploy. */

import type { Path } from "@bulkhead/core/draft/plain-data";
import { errorText, formatList } from "@bulkhead/core/fleet";
import type { Draft, Revision } from "./draft.ts";
import { type Conflict, mergeFiles, type Side } from "./merge.ts";
import { kindAt, withRename } from "./rename.ts";

/** An edit of the fleet file. The draft may have changed since `before` was read. */
export interface Change {
  before: string;
  after: string;
  /** For example, "Add port rule https to web". */
  summary: string;
}

export interface Rename {
  path: Path;
  name: string;
}

export interface MergedDraft {
  draft: Draft;
  conflicts: Conflict[];
}

export const emptyDraft = (base: Revision): Draft => ({ yaml: base.yaml, changes: [], base, at: 0 });

/** Bases the draft on the deployed revision. Throws if that needs a merge and the draft is not valid YAML. */
export function rebase(draft: Draft, deployed: Revision, winner: Side = "mine"): MergedDraft {
  const texts = { base: draft.base.yaml, theirs: deployed.yaml, mine: draft.yaml };
  const { yaml, conflicts } = mergeFiles(texts, winner);
  const base = { yaml: deployed.yaml, planHash: deployed.planHash };
  // The previous text lacks the deployed changes, so returning to it would undo them.
  const previous = base.yaml === draft.base.yaml ? draft.previous : undefined;
  return { draft: { ...draft, yaml, previous, base }, conflicts };
}

/** Returns the reason if the draft cannot be merged. */
export function tryRebase(draft: Draft, deployed: Revision): MergedDraft | string {
  try {
    return rebase(draft, deployed);
  } catch (error) {
    return errorText(error);
  }
}

/** The draft with everything that was deployed since it started. Throws if the user must resolve a conflict first. */
export function upToDate(stored: Draft | null, deployed: Revision): Draft {
  const { draft, conflicts } = rebase(stored ?? emptyDraft(deployed), deployed);
  if (conflicts.length === 0) return draft;
  throw new Error(
    `Your draft and a newer deployment both changed ${conflictPlaces(conflicts)}. Open the draft and resolve the conflict first.`,
  );
}

/** If the draft has changed the same values in the meantime, the change wins, and they are returned as conflicts. */
export function withChange(draft: Draft, { before, after, summary }: Change, at: number): MergedDraft {
  const { yaml, conflicts } = mergeFiles({ base: before, theirs: draft.yaml, mine: after }, "mine");
  if (yaml === draft.yaml) return { draft, conflicts };
  const replaced =
    conflicts.length === 0 ? "" : ` (replaces an earlier change to ${conflictPlaces(conflicts)})`;
  return { draft: { ...recorded(draft, summary + replaced), yaml, at }, conflicts };
}

/**
 * Adds what an unapplied plan changes, and keeps what has been deployed since. `plan` is a draft on the revision that was planned against.
 * If it cannot be merged, it stays on that revision, so that the draft's page asks about it.
 */
export function withPlan(stored: Draft | null, plan: Draft, deployed: Revision): Draft {
  const merged = tryRebase(plan, deployed);
  const isMerged = typeof merged !== "string" && merged.conflicts.length === 0;
  if (stored === null) return isMerged ? merged.draft : plan;
  if (!isMerged)
    throw new Error(
      "This plan cannot be merged with a newer deployment yet. Apply or discard your draft, then open the plan again.",
    );
  const change = { before: deployed.yaml, after: merged.draft.yaml, summary: plan.changes.join() };
  return withChange(upToDate(stored, deployed), change, plan.at).draft;
}

/** Applies to the latest draft, so that it also covers references that another tab has added. */
export function withRenamed(draft: Draft, { path, name }: Rename, at: number): Draft {
  const summary = `Rename ${kindAt(path)} ${path.filter((_, depth) => depth % 2 === 1).join("/")} to ${name}`;
  return { ...recorded(draft, summary), yaml: withRename(draft.yaml, path, name), at };
}

const typed = "Edits in the editor";

export function withTypedText(draft: Draft, yaml: string, at: number): Draft {
  if (yaml === draft.yaml) return draft;
  return { ...(draft.changes.at(-1) === typed ? draft : recorded(draft, typed)), yaml, at };
}

export function withoutLastChange(draft: Draft, at: number): Draft {
  const { previous, changes } = draft;
  if (previous === undefined) return draft;
  return { ...draft, yaml: previous, previous: undefined, changes: changes.slice(0, -1), at };
}

function recorded(draft: Draft, summary: string): Draft {
  return { ...draft, previous: draft.yaml, changes: [...draft.changes, summary] };
}

function conflictPlaces(conflicts: readonly Conflict[]): string {
  return formatList(conflicts.map(({ path }) => path.join(".")));
}
