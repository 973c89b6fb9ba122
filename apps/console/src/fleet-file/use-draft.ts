/** The text in the editor: as it is deployed until somebody writes, then a draft that is kept with every change. */
import { useState } from "react";
import { type Draft, dropDraft, keepDraft, type Revision, readDraft } from "./draft.ts";

export interface Editing {
  draft: Draft;
  isChanged: boolean;
  /** Somebody has deployed since the text was begun. */
  hasMoved: boolean;
  write: (yaml: string) => void;
  /** Goes on with another draft. */
  goOn: (draft: Draft) => void;
  /** Back to what is deployed. */
  undo: () => void;
}

export function useDraft(current: Revision): Editing {
  const [kept, setKept] = useState<Draft | null>(readDraft);
  const draft = kept ?? { yaml: current.yaml, what: null, base: current, at: 0 };
  const goOn = (next: Draft) => {
    if (next.yaml === current.yaml) {
      dropDraft();
      setKept(null);
      return;
    }
    keepDraft(next);
    setKept(next);
  };
  return {
    draft,
    isChanged: kept !== null,
    hasMoved: draft.base.planHash !== current.planHash,
    write: (yaml) => goOn({ ...draft, yaml, at: Date.now() }),
    goOn,
    undo: () => goOn({ ...draft, yaml: current.yaml }),
  };
}
