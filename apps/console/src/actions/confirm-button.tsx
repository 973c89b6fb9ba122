/** A button that removes or revokes something, after a dialog has said what is lost. */
import { shellWord } from "@bulkhead/core/fleet";
import type { Permission } from "@bulkhead/core/people";
import { Dialog } from "@bulkhead/ui/dialog.tsx";
import { useMutation, useQueryClient } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { ActionButton } from "./action-button.tsx";
import { ActionForm } from "./action-form.tsx";
import { disruptive } from "./effect.ts";

interface ConfirmationProps {
  /** The label of both buttons. */
  label: string;
  /** The dialog's title, which names the item. */
  title: string;
  /** What is lost. */
  effect: string;
  /** The arguments of the equivalent `bulkhead` command, if there is one. */
  args: readonly string[] | null;
  onConfirm: () => Promise<unknown>;
}

interface ConfirmButtonProps extends ConfirmationProps {
  needs?: Permission;
  blockedBy?: string | null;
}

export function ConfirmButton({ needs = "see", blockedBy, ...props }: ConfirmButtonProps): ReactNode {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <ActionButton
        needs={needs}
        variant="quiet"
        size="sm"
        aria-haspopup="dialog"
        blockedBy={blockedBy}
        onClick={() => setOpen(true)}
      >
        {props.label}
      </ActionButton>
      {isOpen ? <Confirmation {...props} onClose={() => setOpen(false)} /> : null}
    </>
  );
}

function Confirmation(props: ConfirmationProps & { onClose: () => void }): ReactNode {
  const { label, title, effect, args, onConfirm, onClose } = props;
  const queries = useQueryClient();
  const command = useMutation({
    mutationFn: onConfirm,
    onSuccess: onClose,
    // A removal can change other lists too, and a failure can mean that a list is stale.
    onSettled: () => void queries.invalidateQueries(),
  });
  return (
    <Dialog open onClose={onClose} title={<span className="wrap-anywhere">{title}</span>}>
      <ActionForm
        lines={[disruptive(effect)]}
        shell={args && `bulkhead ${args.map(shellWord).join(" ")}`}
        button={label}
        waiting="Sending"
        command={command}
        onSend={() => command.mutate()}
        onClose={onClose}
      />
    </Dialog>
  );
}
