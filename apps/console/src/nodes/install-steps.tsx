/** What to do on the machine, and whether it has appeared: the end of every dialog that makes a token. */
import { Button } from "@bulkhead/ui/button.tsx";
import { CopyBlock } from "@bulkhead/ui/copy.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { TimeAgo, useNow } from "@bulkhead/ui/time-ago.tsx";
import type { ReactNode } from "react";
import type { Outputs } from "../api/trpc.ts";
import type { FleetNode } from "../states/other-states.ts";

export interface InstallStepsProps {
  name: string;
  created: Outputs["nodes"]["createToken"];
  /** How long the token lives; with its end this tells when it was made. */
  ttlMinutes: number;
  nodes: readonly FleetNode[];
  onClose: () => void;
  /** Beside the button that closes. */
  action?: ReactNode;
}

export function InstallSteps({ name, created, ttlMinutes, nodes, onClose, action }: InstallStepsProps) {
  const now = useNow();
  const madeAt = created.expiresAt - ttlMinutes * 60_000;
  // A node of this name may be there already: only one that enrolled since has used the token.
  const node = nodes.find((each) => each.name === name && each.enrolledAt >= madeAt);
  return (
    <div className="grid gap-4">
      {created.note ? <p>{created.note}</p> : null}
      <div className="grid gap-1.5">
        <p>
          Run this on the machine that becomes <span className="font-mono font-medium">{name}</span>:
        </p>
        <CopyBlock label="Install command" text={created.installCommand} />
      </div>
      <div className="grid gap-1.5">
        <p>Paste this token when it asks:</p>
        <CopyBlock label="Enrolment token" text={created.token} />
        <p className="text-dense text-muted">
          It works once, expires <TimeAgo at={created.expiresAt} ahead />, and is not shown again. In a
          script, write it to a file and set{" "}
          <span className="font-mono text-[12.5px]">BULKHEAD_TOKEN_FILE</span> to its name.
        </p>
      </div>
      <Appears name={name} node={node} over={now > created.expiresAt} />
      <div className="flex justify-end gap-2">
        {action}
        <Button look="primary" onClick={onClose}>
          {node?.online ? "Done" : "Close"}
        </Button>
      </div>
    </div>
  );
}

function Appears({ name, node, over }: { name: string; node: FleetNode | undefined; over: boolean }) {
  if (node?.online) {
    return (
      <Notice role="ok" title={`${name} is enrolled and online`} live>
        Agent {node.agentVersion},{" "}
        {node.addresses.map((each) => each.address).join(", ") || "no address reported yet"}.
      </Notice>
    );
  }
  if (node) return <Notice role="active" title={`${name} is enrolled. Waiting for it to connect`} live />;
  if (over)
    return (
      <Notice role="warn" title="The token expired unused">
        Close this and create a new one.
      </Notice>
    );
  return (
    <Notice role="active" title={`Waiting for ${name}`}>
      This updates when the agent has enrolled. You can close this dialog.
    </Notice>
  );
}
