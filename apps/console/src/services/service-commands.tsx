/** Move, Restart and Logs, at the top of a service's page. */

import { type FleetSnapshot } from "@bulkhead/api";
import { refuseWorkerRestart, type Service, workerHostOf } from "@bulkhead/core/services";
import { RotateCw } from "lucide-react";
import { useContext } from "react";
import { ActionButton } from "../actions/action-button.tsx";
import { ActionLink } from "../actions/action-link.tsx";
import { databaseOf, logNameOf } from "../databases/database-model.ts";
import { OpenFixContext } from "../how-to-fix.tsx";
import { CommandButton } from "../mscs/actions/command-controls.tsx";
import { type PairAction } from "../mscs/actions/pair-action.ts";
import { logsPath, mscsPath, wlbsFormPath, wlbsViewPath } from "../paths.ts";
import { ReleaseButton } from "../releases/release-button.tsx";
import { type PendingCommand } from "../search/entry.ts";
import { MoveWorkerButton } from "../wlbs/workers/move-button.tsx";

export interface ServiceProps {
  fleet: FleetSnapshot;
  service: Service;
  onCommand: (command: PendingCommand) => void;
}

export function ServiceCommands({ fleet, service, onCommand }: ServiceProps) {
  const { cluster, name, nodes, isWorker } = service;
  const openFix = useContext(OpenFixContext);
  const pair = fleet.mscs.find((each) => each.name === cluster);
  const front = fleet.wlbs.find((each) => each.name === cluster);
  const onAction = (action: PairAction) => onCommand({ tier: "mscs", action });
  const group = pair && { cluster: pair, onAction, object: { kind: "group", name } as const };
  const owner = nodes.find(({ share }) => share > 0);
  const main = (isWorker && owner) || (nodes.find(({ health }) => health === "fails") ?? owner ?? nodes[0]);
  return (
    <>
      {group ? <CommandButton {...group} verb="move" /> : null}
      {isWorker ? <MoveWorkerButton service={service} to={null} /> : null}
      {databaseOf(pair, name) ? (
        <ActionButton
          needs="operate"
          onClick={() => openFix({ kind: "database", verb: "restart", cluster, group: name })}
        >
          <RotateCw aria-hidden /> Restart
        </ActionButton>
      ) : group ? (
        <CommandButton {...group} verb="restart" />
      ) : (
        <RestartButton service={service} host={null} />
      )}
      {service.applicationUnits && !isWorker ? (
        <ActionButton needs="operate" onClick={() => openFix({ kind: "restartApplication", cluster })}>
          Restart application
        </ActionButton>
      ) : null}
      {front ? <ReleaseButton cluster={front} /> : null}
      <ActionLink needs="operate" href={logsPath(main?.node ?? "", logNameOf(pair, service))}>
        Logs
      </ActionLink>
      {isWorker ? (
        <ActionLink needs="deploy" href={wlbsFormPath(cluster, "worker", name)}>
          Edit
        </ActionLink>
      ) : (
        <ActionLink needs="see" href={pair ? mscsPath(cluster) : wlbsViewPath(cluster, "rules", name)}>
          Diagnostics
        </ActionLink>
      )}
    </>
  );
}

/** Restarts a port rule's unit on one host, or on all that fail. Restarts a worker where it runs. */
export function RestartButton({ service, host }: { service: Service; host: string | null }) {
  const open = useContext(OpenFixContext);
  const { cluster, nodes, units: [unit] = [] } = service;
  const hasTarget = host !== null || nodes.some(({ health }) => health === "fails");
  const noFailure = hasTarget ? null : "No host is failing. Restart one host at a time, under Members.";
  const workerHost = service.isWorker ? workerHostOf(service) : null;
  const notRunning = refuseWorkerRestart(service, null)?.message ?? null;
  const noTarget = service.isWorker ? notRunning : noFailure;
  return (
    <ActionButton
      needs="operate"
      size={host ? "sm" : undefined}
      blockedBy={unit ? noTarget : "The port rule names no server unit. Add it to the fleet file."}
      onClick={() => unit && open({ kind: "restartUnit", cluster, unit, host: workerHost ?? host })}
    >
      Restart
    </ActionButton>
  );
}
