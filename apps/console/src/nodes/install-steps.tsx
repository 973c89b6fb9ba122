/** The last step of every token dialog: install instructions, and the machines as they enroll. */

import { type MachineRole } from "@bulkhead/core/fleet";
import { plural } from "@bulkhead/core/format";
import { Button } from "@bulkhead/ui/button.tsx";
import { CopyBlock } from "@bulkhead/ui/copy.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import { useMutation, useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { ErrorNotice } from "../api/error-notice.tsx";
import { type Outputs, useTRPC } from "../api/trpc.ts";
import type { FleetNode } from "../states/other-states.ts";
import { Arrivals } from "./arrivals.tsx";
import { PackagesStep } from "./packages-step.tsx";

export interface InstallStepsProps {
  /** Who the token is for: a node's name, or a number of machines. */
  target: string | number;
  created: Outputs["nodes"]["createToken"];
  role?: MachineRole | undefined;
  nodes: readonly FleetNode[];
  onClose: () => void;
  /** An extra button shown next to Close. */
  action?: ReactNode;
}

const refreshMs = 1_000;
const code = "font-mono text-[12.5px]";

export function InstallSteps({ target, created, role, nodes, onClose, action }: InstallStepsProps) {
  const trpc = useTRPC();
  const { id, expiresAt } = created;
  const name = typeof target === "string" ? target : null;
  const machines = typeof target === "string" ? 1 : target;
  const query = useQuery(
    trpc.nodes.tokenStatus.queryOptions(
      { id },
      { refetchInterval: ({ state }) => (state.data?.state ?? "open") === "open" && refreshMs },
    ),
  );
  const revoke = useMutation(trpc.credentials.revoke.mutationOptions({ onSettled: () => query.refetch() }));
  const status = query.data ?? { state: "open", machines, enrolled: [], expiresAt };
  return (
    <div className="grid grid-cols-[minmax(0,1fr)] gap-4">
      {created.note ? <p>{created.note}</p> : null}
      <Arrivals name={name} status={status} nodes={nodes} />
      {status.state === "open" ? (
        <ol className="list-decimal space-y-4 pl-5 marker:text-muted [&>li]:space-y-1.5">
          {role ? null : (
            <li>
              <PackagesStep role={nodes.find((node) => node.name === name)?.role ?? null} />
            </li>
          )}
          <li>
            <p>
              Install the agent on {name === null ? "each machine" : `the machine that will become ${name}`}:
            </p>
            <CopyBlock label="Install command" text={created.installCommand} />
            {name === null ? (
              <p className="text-dense text-muted">
                Each node is named after its machine's short host name. For another name, end the command with{" "}
                <span className={code}>sudo BULKHEAD_NAME=NAME sh</span>.
              </p>
            ) : null}
          </li>
          <li>
            <p>Paste this token when prompted:</p>
            <CopyBlock label="Enrollment token" text={created.token} />
            <p className="text-dense text-muted">
              The token {machines === 1 ? "works once" : `enrolls ${plural(machines, "machine")}`}, expires{" "}
              <TimeAgo at={expiresAt} ahead />, and won't be shown again. In a script, save it to a file and
              set <span className={code}>BULKHEAD_TOKEN_FILE</span> to the file's path.
            </p>
          </li>
        </ol>
      ) : null}
      <ErrorNotice error={revoke.error ?? query.error} />
      <div className="flex flex-wrap justify-end gap-2">
        {status.state === "open" ? (
          <Button
            className="mr-auto"
            variant="quiet"
            disabled={revoke.isPending}
            onClick={() => revoke.mutate({ id })}
          >
            Revoke token
          </Button>
        ) : null}
        {action}
        <Button variant="primary" onClick={onClose}>
          {status.state === "used" ? "Done" : "Close"}
        </Button>
      </div>
    </div>
  );
}
