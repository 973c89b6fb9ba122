/** Adds a form's change to the draft. */
import { errorText, isSameJson } from "@bulkhead/core/fleet";
import { withFleetData } from "@bulkhead/spec/document";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { type ReactNode, useState } from "react";
import { ConflictList } from "../fleet-file/conflict-list.tsx";
import { type Rename, upToDate, withChange, withRenamed } from "../fleet-file/draft-changes.ts";
import type { Conflict } from "../fleet-file/merge.ts";
import { useDraft } from "../fleet-file/use-draft.ts";
import { goTo } from "../navigation.ts";
import { draftPath } from "../paths.ts";
import type { Edit } from "./edit.ts";
import { useOpenedDraft } from "./form-page.tsx";

/** An edit that replaces a change from another tab or user is added only once its conflicts have been shown. */
export function useEdits(): {
  add: (edit: () => Edit, next?: string, rename?: Rename) => void;
  notices: ReactNode;
} {
  const { yaml, deployed } = useOpenedDraft();
  const { update } = useDraft();
  const [problem, setProblem] = useState<string | null>(null);
  const [conflicts, setConflicts] = useState<Conflict[]>([]);
  const add = (edit: () => Edit, next: string = draftPath, rename?: Rename) => {
    setProblem(null);
    try {
      const { summary, file } = edit();
      const change = { before: yaml, after: withFleetData(yaml, file), summary };
      update((latest) => {
        const merged = withChange(upToDate(latest, deployed), change, Date.now());
        setConflicts(merged.conflicts);
        if (merged.conflicts.length > 0 && !isSameJson(merged.conflicts, conflicts)) return latest;
        const draft = rename ? withRenamed(merged.draft, rename, Date.now()) : merged.draft;
        goTo(next);
        return draft;
      });
    } catch (error) {
      setProblem(errorText(error));
    }
  };
  const notices = (
    <>
      {problem ? <Notice role="bad" title={problem} live /> : null}
      {conflicts.length > 0 ? (
        <Notice role="warn" title="These settings were changed while this form was open" live>
          <ConflictList conflicts={conflicts} theirLabel="Now" />
          <p>Click the button again to replace them with your values, or cancel to keep them.</p>
        </Notice>
      ) : null}
    </>
  );
  return { add, notices };
}
