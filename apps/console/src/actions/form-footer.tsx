/** The end of a dialog's form: the request's error, a button that leaves, and the button that sends. */
import type { Permission } from "@bulkhead/core/people";
import { Button, type ButtonProps } from "@bulkhead/ui/button.tsx";
import { ErrorNotice } from "../api/error-notice.tsx";
import { ActionButton } from "./action-button.tsx";

/** Without `onClick`, the button submits its form. */
type FormFooterProps = ButtonProps & {
  command: { isPending: boolean; error: unknown };
  label: string;
  needs?: Permission;
  close?: string;
  onClose: () => void;
};

export function FormFooter({
  command,
  label,
  needs = "see",
  close = "Cancel",
  onClose,
  ...button
}: FormFooterProps) {
  return (
    <>
      <ErrorNotice error={command.error} />
      <div className="flex flex-wrap justify-end gap-2">
        <Button onClick={onClose}>{close}</Button>
        <ActionButton
          needs={needs}
          type={button.onClick ? "button" : "submit"}
          variant="primary"
          disabled={command.isPending}
          {...button}
        >
          {label}
        </ActionButton>
      </div>
    </>
  );
}
