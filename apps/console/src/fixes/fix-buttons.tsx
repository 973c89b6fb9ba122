/** The buttons of a fix. One that cannot be used now is disabled and shows why. */
import { describeAction, type FixAction, type PageFixAction } from "@bulkhead/core/problems";
import { useContext } from "react";
import { ActionButton } from "../actions/action-button.tsx";
import { ActionLink } from "../actions/action-link.tsx";
import { useFleet } from "../live/live-provider.tsx";
import { auditIntegrityPath, mscsPath, mscsViewPath, patchPath, wlbsViewPath } from "../paths.ts";
import { fixBlockedBy } from "./fix-commands.ts";
import { OpenFixContext } from "./open-fix.ts";

export default function FixButtons({ actions }: { actions: readonly FixAction[] }) {
  const fleet = useFleet();
  const open = useContext(OpenFixContext);
  return (
    <>
      {actions.map((action) => {
        const { command, label, needs } = describeAction(action);
        return action.kind === "show" || action.kind === "acceptAuditLog" ? (
          <ActionLink key={command} needs={needs} size="sm" href={pathOf(action)}>
            {label}
          </ActionLink>
        ) : (
          <ActionButton
            key={command}
            needs={needs}
            size="sm"
            aria-haspopup="dialog"
            className="h-auto min-h-7 max-w-full whitespace-normal wrap-anywhere"
            disabled={!fleet}
            blockedBy={fleet && fixBlockedBy(action, fleet)}
            onClick={() => open(action)}
          >
            {label}
          </ActionButton>
        );
      })}
    </>
  );
}

function pathOf(action: PageFixAction): string {
  if (action.kind === "acceptAuditLog") return auditIntegrityPath;
  switch (action.what) {
    case "heartbeats":
      return wlbsViewPath(action.name, "heartbeats");
    case "pair":
      return mscsPath(action.name);
    case "drift":
      return mscsViewPath(action.name, "setup");
    case "job":
      return patchPath(action.name);
  }
}
