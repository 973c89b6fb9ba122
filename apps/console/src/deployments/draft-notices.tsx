/** Where the text in the editor comes from, and what has happened since it was begun. */
import { Button } from "@bulkhead/ui/button.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { hasEarlier, takeEarlier } from "../fleet-file/draft.ts";
import type { Editing } from "../fleet-file/use-draft.ts";
import { exampleFleet } from "./example-fleet.ts";

export interface DraftNoticesProps {
  editing: Editing;
  isFirst: boolean;
  /** The two changes are already compared on the page. */
  isCompared: boolean;
}

export function DraftNotices({ editing, isFirst, isCompared }: DraftNoticesProps) {
  const { draft, isChanged, hasMoved } = editing;
  const goBack = () => {
    const earlier = takeEarlier();
    if (earlier) editing.goOn(earlier);
  };
  return (
    <>
      {isChanged && draft.what ? (
        <Notice
          role="active"
          title={draft.what}
          action={
            hasEarlier() ? (
              <Button size="sm" onClick={goBack}>
                Back to my earlier draft
              </Button>
            ) : null
          }
        >
          The fleet file below has this change. Nothing is deployed yet: check the difference, then plan.
        </Notice>
      ) : null}
      {isChanged && hasMoved && !isCompared ? (
        <Notice role="warn" title="Someone else has deployed since you started" live>
          Your draft is unchanged. Plan compares both changes before anything is applied.
        </Notice>
      ) : null}
      {isFirst && !isChanged ? (
        <Notice
          role="off"
          title="Nothing has been deployed yet"
          action={
            <Button size="sm" onClick={() => editing.write(exampleFleet)}>
              Start with an example
            </Button>
          }
        >
          The example has three WLBS hosts behind one virtual IP. Replace its names and addresses with yours.
        </Notice>
      ) : null}
    </>
  );
}
