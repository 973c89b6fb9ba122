/** The button that starts a drill. */
import { useState } from "react";
import { ActionButton } from "../actions/action-button.tsx";
import { useFleet } from "../live/live-provider.tsx";
import { DrillDialog } from "./drill-dialog.tsx";

export function DrillButton() {
  const fleet = useFleet();
  const [isOpen, setOpen] = useState(false);
  const clusters = [...(fleet?.wlbs ?? []), ...(fleet?.mscs ?? [])].map(({ name }) => name);
  return (
    <>
      <ActionButton
        needs="operate"
        disabled={!fleet}
        blockedBy={fleet && clusters.length === 0 ? "Deploy a cluster or pair first." : null}
        onClick={() => setOpen(true)}
      >
        Run a drill
      </ActionButton>
      {isOpen ? <DrillDialog target={null} onClose={() => setOpen(false)} /> : null}
    </>
  );
}
