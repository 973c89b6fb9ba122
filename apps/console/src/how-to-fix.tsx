/** The fix of a problem, service, risk, refusal or job. Each step that Bulkhead can carry out is a button. */
import { howToFix } from "@bulkhead/core/fleet";
import { describeAction, type Fix, type FixAction } from "@bulkhead/core/problems";
import { createContext, type ReactNode, Suspense, useContext } from "react";

/** The shell provides the buttons, which depend on the dialogs of every page. */
export const FixButtonsContext = createContext<(actions: readonly FixAction[]) => ReactNode>((actions) => (
  <FixCommands actions={actions} />
));

export const OpenFixContext = createContext<(action: FixAction) => void>(() => {});

interface AdviceProps {
  /** Plain text gets no buttons, because a message can quote a probe's output or a user's name. */
  of: Fix | string;
  lead?: ReactNode;
}

export function HowToFix({ of }: AdviceProps) {
  return <Advice of={of} lead={<span className="font-medium">{howToFix} </span>} />;
}

export function Advice({ of, lead }: AdviceProps) {
  const renderButtons = useContext(FixButtonsContext);
  const { fix, repair }: Fix = typeof of === "string" ? { fix: of } : of;
  if (fix === null) return null;
  const advice = repair ? repair.advice : fix;
  return (
    <div>
      {advice === null ? null : (
        <p className="break-words whitespace-pre-line">
          {lead}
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
