/** Holds the dialog of a fix. It belongs to the shell, because a fix that works removes its problem, and the button with it. */

import type { FixAction } from "@bulkhead/core/problems";
import { lazy, type ReactNode, Suspense, useCallback, useState } from "react";
import { FixButtonsContext, FixCommands, OpenFixContext } from "../how-to-fix.tsx";

/** This chunk loads without a click, so its failure, as after a controller update, must not take the page down. */
const FixButtons = lazy(() => import("./fix-buttons.tsx").catch(() => ({ default: FixCommands })));
const FixDialog = lazy(() => import("./fix-dialog.tsx"));

const renderButtons = (actions: readonly FixAction[]) => <FixButtons actions={actions} />;

export function FixProvider({ children }: { children: ReactNode }) {
  const [action, setAction] = useState<FixAction | null>(null);
  const close = useCallback(() => setAction(null), []);
  return (
    <OpenFixContext value={setAction}>
      <FixButtonsContext value={renderButtons}>{children}</FixButtonsContext>
      <Suspense>
        {action ? <FixDialog key={JSON.stringify(action)} action={action} onClose={close} /> : null}
      </Suspense>
    </OpenFixContext>
  );
}
