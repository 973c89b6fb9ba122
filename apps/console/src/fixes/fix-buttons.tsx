/** The buttons of a fix. One that cannot be used now is disabled and shows why. */
import { describeAction, type FixAction, type fixPages } from "@bulkhead/core/problems";
import { useContext } from "react";
import { ActionButton } from "../actions/action-button.tsx";
import { ActionLink } from "../actions/action-link.tsx";
import { OpenFixContext } from "../how-to-fix.tsx";
import { useFleet } from "../live/live-provider.tsx";
import {
  adoptPath,
  auditIntegrityPath,
  databaseFormPath,
  logsPath,
  mscsPath,
  mscsViewPath,
  nodePath,
  patchPath,
  releasePath,
  servicePath,
  settingsPath,
  wlbsViewPath,
} from "../paths.ts";
import { fixBlockedBy } from "./fix-commands.ts";

export default function FixButtons({ actions }: { actions: readonly FixAction[] }) {
  const fleet = useFleet();
  const open = useContext(OpenFixContext);
  return (
    <>
      {actions.map((action) => {
        const { command, label, needs } = describeAction(action);
        const href = pathOf(action);
        return href ? (
          <ActionLink key={command} needs={needs} size="sm" href={href}>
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

function pathOf(action: FixAction): string | null {
  if (action.kind === "show") return paths[action.what](action.name);
  if (action.kind === "unitLog") return logsPath(action.node, action.unit);
  if (action.kind === "database" && action.verb === "setUp") return databaseFormPath(action, "backup");
  return action.kind === "acceptAuditLog" ? auditIntegrityPath : null;
}

const paths: Record<keyof typeof fixPages, (name: string) => string> = {
  heartbeats: (name) => wlbsViewPath(name, "heartbeats"),
  pair: mscsPath,
  drift: (name) => mscsViewPath(name, "setup"),
  job: patchPath,
  service: servicePath,
  activity: (id) => `${servicePath(id)}#activity`,
  problems: () => "/incidents",
  contacts: () => settingsPath("contacts"),
  logs: logsPath,
  maintenance: nodePath,
  release: releasePath,
  adoption: adoptPath,
};
