/** Replaces a node's machine. The new machine inherits the node's name, role and policy. */

import { roleOfNodes } from "@bulkhead/core/mscs";
import { Dialog } from "@bulkhead/ui/dialog.tsx";
import { TextField } from "@bulkhead/ui/field.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { useMutation } from "@tanstack/react-query";
import { useState } from "react";
import { FormFooter } from "../actions/form-footer.tsx";
import { useTRPC } from "../api/trpc.ts";
import { useFleet } from "../live/live-provider.tsx";
import { type FleetNode, roleLabel } from "../states/other-states.ts";
import { InstallSteps } from "./install-steps.tsx";

/** Long enough to set up a machine. */
const ttlMinutes = 24 * 60;

export interface ReplaceDialogProps {
  /** Null closes the dialog. */
  name: string | null;
  nodes: readonly FleetNode[];
  onClose: () => void;
}

export function ReplaceDialog({ name, nodes, onClose }: ReplaceDialogProps) {
  const node = nodes.find((each) => each.name === name);
  return (
    <Dialog
      open={node !== undefined}
      onClose={onClose}
      title={`Replace the machine for ${name ?? "a node"}`}
      lead="Use this when a machine is permanently gone. The new machine takes over its name and role."
      width="lg"
    >
      {node ? <ReplaceBody key={node.name} node={node} nodes={nodes} onClose={onClose} /> : null}
    </Dialog>
  );
}

function ReplaceBody({ node, nodes, onClose }: Omit<ReplaceDialogProps, "name"> & { node: FleetNode }) {
  const trpc = useTRPC();
  const [typed, setTyped] = useState("");
  // Captured once, because the old machine may go offline and the new one connect while the dialog is open.
  const [wasOnline] = useState(node.online);
  const replace = useMutation(trpc.nodes.replace.mutationOptions());
  const groups = useFleet()?.mscs.find(({ name }) => name === node.cluster)?.groups ?? [];
  const roles = { wlbs: "front", mscs: roleOfNodes(groups), witness: "witness" } as const;
  const role = node.role === null ? node.preparedAs : roles[node.role];
  if (replace.data)
    return (
      <InstallSteps target={node.name} role={role} created={replace.data} nodes={nodes} onClose={onClose} />
    );
  const roleText = node.cluster ? `as ${roleLabel(node)} in ${node.cluster}` : "in the fleet";
  return (
    <div className="grid gap-4">
      <ul className="grid list-disc gap-1.5 pl-5 marker:text-muted">
        <li>
          The machine that enrolls with the new token replaces {node.name} {roleText} and receives its policy.
        </li>
        <li>All other machines keep serving. The fleet file does not change.</li>
        <li>If the old machine comes back, it is rejected and stops serving.</li>
      </ul>
      {wasOnline ? (
        <>
          <Notice role="warn" title={`${node.name} is still running`}>
            Power off the old machine first. Otherwise, it keeps serving until the new one has enrolled.
          </Notice>
          <TextField
            label={`Type ${node.name} to replace it while it is running`}
            value={typed}
            onChange={(event) => setTyped(event.target.value)}
            mono
            autoComplete="off"
            spellCheck={false}
          />
        </>
      ) : null}
      <FormFooter
        command={replace}
        label="Create token"
        blockedBy={!wasOnline || typed === node.name ? null : `Type ${node.name} above first.`}
        onClick={() => replace.mutate({ name: node.name, ttlMinutes, role, confirm: wasOnline })}
        onClose={onClose}
      />
    </div>
  );
}
