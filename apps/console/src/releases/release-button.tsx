/** The button that starts a release of a front cluster. */
import { type WlbsCluster } from "@bulkhead/api/conditions";
import { type ReactNode, useState } from "react";
import { ActionButton } from "../actions/action-button.tsx";
import { ReleaseDialog } from "./release-dialog.tsx";

export function ReleaseButton({ cluster }: { cluster: WlbsCluster }): ReactNode {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <ActionButton needs="release" aria-haspopup="dialog" onClick={() => setOpen(true)}>
        Release
      </ActionButton>
      {isOpen ? <ReleaseDialog cluster={cluster} onClose={() => setOpen(false)} /> : null}
    </>
  );
}
