/** The buttons on a node's page that patch or maintain its machine, or lead to the job that has taken it. */
import { useState } from "react";
import { ActionButton } from "../actions/action-button.tsx";
import { ActionLink } from "../actions/action-link.tsx";
import { useNewestJob } from "../jobs/use-job.ts";
import { patchPath } from "../paths.ts";
import type { FleetNode } from "../states/other-states.ts";
import { PatchDialog, type PatchSubject } from "./patch-dialog.tsx";

export function MachineButtons({ node: { name, plannedWork } }: { node: FleetNode }) {
  const [subject, setSubject] = useState<PatchSubject | null>(null);
  const maintenance = useNewestJob({ kind: "maintenance", subject: name });
  const isMaintained = maintenance?.state === "running";
  const job = isMaintained ? maintenance.id : plannedWork?.job;
  return (
    <>
      {job === undefined ? (
        <>
          <ActionButton needs="operate" onClick={() => setSubject({ node: name, isMaintenance: true })}>
            Maintain this machine
          </ActionButton>
          <ActionButton needs="operate" onClick={() => setSubject({ node: name, isMaintenance: false })}>
            Patch
          </ActionButton>
        </>
      ) : (
        <ActionLink needs="see" href={patchPath(job)} variant="primary">
          {isMaintained ? "Show maintenance" : "Show job"}
        </ActionLink>
      )}
      <PatchDialog subject={subject} onClose={() => setSubject(null)} />
    </>
  );
}
