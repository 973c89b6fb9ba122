/** The fix of a problem, service or risk. Each step that Bulkhead can carry out is a button. */
import { howToFix } from "@bulkhead/core/fleet";
import { describeAction, type Fix, type FixAction } from "@bulkhead/core/problems";
import { createContext, type ReactNode, Suspense, useContext } from "react";

/** The shell provides the buttons, which depend on the dialogs of every page. */
export const FixButtonsContext = createContext<(actions: readonly FixAction[]) => ReactNode>((actions) => (
  <FixCommands actions={actions} />
));

export function HowToFix({ of: { fix, repair } }: { of: Fix }) {
  const renderButtons = useContext(FixButtonsContext);
  if (fix === null) return null;
  const advice = repair ? repair.advice : fix;
  return (
    <div>
      {advice === null ? null : (
        <p className="break-words whitespace-pre-line">
          <span className="font-medium">{howToFix} </span>
          {advice}
        </p>
      )}
      {repair ? (
        <div className="my-1.5 flex min-h-7 flex-wrap items-center gap-2">
          <Suspense>{renderButtons(repair.actions)}</Suspense>
        </div>
      ) : null}
    </div>
  );
}

export function FixCommands({ actions }: { actions: readonly FixAction[] }) {
  return <code>{actions.map((action) => describeAction(action).command).join("; ")}</code>;
}
