/** Announces a new controller address to the agents before a move, and shows which have reached it. */
import { Button } from "@bulkhead/ui/button.tsx";
import { Dialog } from "@bulkhead/ui/dialog.tsx";
import { TextField } from "@bulkhead/ui/field.tsx";
import { State, type StateRole } from "@bulkhead/ui/state.tsx";
import { useMutation } from "@tanstack/react-query";
import { type FormEvent, useState } from "react";
import { ErrorNotice } from "../api/error-notice.tsx";
import { useTRPC } from "../api/trpc.ts";
import type { FleetNode } from "../states/other-states.ts";

type AnnouncementState = NonNullable<FleetNode["newController"]>["state"];

const stateLabels: Record<AnnouncementState, { role: StateRole; word: string }> = {
  reached: { role: "ok", word: "Reached" },
  known: { role: "active", word: "Notified" },
  waiting: { role: "unknown", word: "Not notified yet" },
  outdated: { role: "warn", word: "Agent too old" },
  failed: { role: "bad", word: "Failed" },
};

export interface ControllerDialogProps {
  open: boolean;
  /** The currently announced addresses, in order of preference. */
  controllers: readonly string[];
  nodes: readonly FleetNode[];
  onClose: () => void;
}

export function ControllerDialog({ open, controllers, nodes, onClose }: ControllerDialogProps) {
  return (
    <Dialog
      open={open}
      onClose={onClose}
      title="New controller address"
      lead="Use this before you move the controller. Agents try the new address first and keep the current one as a fallback."
      width="lg"
    >
      {open ? <ControllerBody controllers={controllers} nodes={nodes} onClose={onClose} /> : null}
    </Dialog>
  );
}

function ControllerBody({ controllers, nodes, onClose }: Omit<ControllerDialogProps, "open">) {
  const trpc = useTRPC();
  const [text, setText] = useState(controllers[0] ?? "");
  const announce = useMutation(trpc.nodes.setControllers.mutationOptions());
  const submit = (event: FormEvent) => {
    event.preventDefault();
    announce.mutate({ urls: text.trim() === "" ? [] : [text] });
  };
  return (
    <form onSubmit={submit} className="grid gap-4">
      <TextField
        label="New address"
        value={text}
        onChange={(event) => setText(event.target.value)}
        help="For example, https://bulkhead.example.org. Leave this empty to stop announcing an address."
        mono
        autoFocus
        autoComplete="off"
        spellCheck={false}
      />
      <ErrorNotice error={announce.error} />
      {controllers.length > 0 ? <AnnouncementStatus nodes={nodes} /> : null}
      <div className="flex justify-end gap-2">
        <Button onClick={onClose}>Close</Button>
        <Button type="submit" variant="primary" disabled={announce.isPending}>
          Notify agents
        </Button>
      </div>
    </form>
  );
}

function AnnouncementStatus({ nodes }: { nodes: readonly FleetNode[] }) {
  return (
    <ul aria-label="Status by node" className="grid gap-2">
      {nodes.map(({ name, newController }) =>
        newController ? (
          <li key={name} className="flex flex-wrap gap-x-3 gap-y-0.5">
            <span className="w-40 truncate font-medium" title={name}>
              {name}
            </span>
            <span className="w-36">
              <State {...stateLabels[newController.state]} />
            </span>
            <span className="min-w-0 flex-1 basis-52 text-muted">{newController.text}</span>
          </li>
        ) : null,
      )}
    </ul>
  );
}
