/** Revokes a node's access to the controller. The user must type the node's name to confirm. */

import { Dialog } from "@bulkhead/ui/dialog.tsx";
import { TextField } from "@bulkhead/ui/field.tsx";
import { useToast } from "@bulkhead/ui/toast.tsx";
import { useMutation } from "@tanstack/react-query";
import { useState } from "react";
import { FormFooter } from "../actions/form-footer.tsx";
import { useTRPC } from "../api/trpc.ts";
import type { FleetNode } from "../states/other-states.ts";

/** @param node Null closes the dialog. */
export function RevokeDialog({ node, onClose }: { node: FleetNode | null; onClose: () => void }) {
  return (
    <Dialog
      open={node !== null}
      onClose={onClose}
      title={`Revoke ${node?.name ?? "node"}`}
      lead="Revoking a node has these effects:"
    >
      {node ? <RevokeBody key={node.name} node={node} onClose={onClose} /> : null}
    </Dialog>
  );
}

function RevokeBody({ node, onClose }: { node: FleetNode; onClose: () => void }) {
  const toast = useToast();
  const trpc = useTRPC();
  const [typed, setTyped] = useState("");
  const revoke = useMutation(
    trpc.nodes.revoke.mutationOptions({
      onSuccess: () => {
        toast("ok", `${node.name} was revoked`, "Its agent can no longer connect.");
        onClose();
      },
    }),
  );
  return (
    <div className="grid gap-4">
      <ul className="grid list-disc gap-1.5 pl-5 marker:text-muted">
        <li>{node.name} is disconnected and can no longer connect.</li>
        <li>Its services keep running. To stop them, remove {node.name} from the fleet file first.</li>
        <li>To use the machine again, you must re-enroll it.</li>
      </ul>
      <TextField
        label={`Type ${node.name} to revoke it`}
        value={typed}
        onChange={(event) => setTyped(event.target.value)}
        mono
        autoComplete="off"
        spellCheck={false}
      />
      <FormFooter
        command={revoke}
        label="Revoke node"
        variant="danger"
        blockedBy={typed === node.name ? null : `Type ${node.name} above first.`}
        onClick={() => revoke.mutate({ name: node.name })}
        onClose={onClose}
      />
    </div>
  );
}
