/** The confirmation form for every command: its effects, the CLI equivalent and the submit button. */

import { Button } from "@bulkhead/ui/button.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { type ReactNode, useContext, useState } from "react";
import { ErrorNotice } from "../api/error-notice.tsx";
import { ConfirmNameField, EffectList } from "./confirmation.tsx";
import type { Effect } from "./effect.ts";
import { EquivalentCommand } from "./equivalent-command.tsx";
import { ObstacleContext } from "./obstacle.ts";

export interface ActionFormProps {
  lines: readonly Effect[];
  /** The name that the user must type to confirm. Without one, a click is enough. */
  typed?: string | null;
  /** Why the command must no longer be sent. */
  obstacle?: string | null;
  /** The equivalent CLI command, if there is one. */
  shell: string | null;
  button: string;
  /** The label of the button that closes the form. Default: "Cancel". */
  closeButton?: string;
  /** The button label while the request is pending. */
  waiting: string;
  /** The mutation that the button triggers. */
  command: { isPending: boolean; error: unknown };
  onSend: () => void;
  onClose: () => void;
  /** Extra options, shown between the effects and the confirmation field. */
  children?: ReactNode;
}

export function ActionForm(props: ActionFormProps) {
  const { lines, typed: requiredName = null, command } = props;
  const [typed, setTyped] = useState("");
  const isTyped = requiredName === null || typed.trim() === requiredName;
  const obstacle = useContext(ObstacleContext) ?? props.obstacle ?? null;
  // While the command is under way, it is itself the reason for the change.
  const staleReason = command.isPending ? null : obstacle;
  const blockedBy = staleReason ?? (isTyped ? null : `Type ${requiredName} first.`);
  return (
    <form
      className="grid gap-4"
      onSubmit={(event) => {
        event.preventDefault();
        if (blockedBy === null && !command.isPending) props.onSend();
      }}
    >
      <EffectList lines={lines} />
      {props.children}
      {requiredName === null ? null : (
        <ConfirmNameField wanted={requiredName} value={typed} onChange={setTyped} />
      )}
      {props.shell === null ? null : <EquivalentCommand line={props.shell} />}
      {staleReason === null ? null : <Notice role="warn" title={staleReason} live />}
      <ErrorNotice error={command.error} />
      <div className="flex flex-wrap justify-end gap-2">
        <Button onClick={props.onClose}>{props.closeButton ?? "Cancel"}</Button>
        <Button
          type="submit"
          variant={lines.some(({ isDisruptive }) => isDisruptive) ? "danger" : "primary"}
          disabled={command.isPending}
          blockedBy={blockedBy}
        >
          {command.isPending ? props.waiting : props.button}
        </Button>
      </div>
    </form>
  );
}
