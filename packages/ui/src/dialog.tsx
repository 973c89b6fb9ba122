/** A modal dialog. Base UI handles focus, Escape and labeling. */
import { Dialog as Base } from "@base-ui/react/dialog";
import { X } from "lucide-react";
import type { ReactNode } from "react";
import { cn } from "./cn.ts";

export interface DialogProps {
  open: boolean;
  onClose: () => void;
  title: ReactNode;
  /** A short description below the title. */
  lead?: ReactNode;
  children?: ReactNode;
  /** The footer buttons, with the primary action last. */
  actions?: ReactNode;
  width?: "md" | "lg";
}

/** Centered on wide screens, and a bottom sheet on narrow ones. */
export function Dialog({ open, onClose, title, lead, children, actions, width = "md" }: DialogProps) {
  return (
    <Base.Root open={open} onOpenChange={(isOpen) => !isOpen && onClose()}>
      <Base.Portal>
        <Base.Backdrop className="fixed inset-0 z-50 bg-black/35 transition-opacity duration-150 data-[ending-style]:opacity-0 data-[starting-style]:opacity-0" />
        <Base.Popup
          className={cn(
            "fixed inset-x-0 bottom-0 z-50 flex max-h-[92dvh] flex-col rounded-t-xl bg-surface shadow-(--shadow) outline-none transition-[opacity,translate] duration-150 data-[ending-style]:translate-y-2 data-[ending-style]:opacity-0 data-[starting-style]:translate-y-2 data-[starting-style]:opacity-0",
            "sm:inset-x-auto sm:top-[12vh] sm:bottom-auto sm:left-1/2 sm:max-h-[76vh] sm:w-full sm:-translate-x-1/2 sm:rounded-xl",
            "data-[nested-dialog-open]:brightness-70",
            width === "md" ? "sm:max-w-lg" : "sm:max-w-2xl",
          )}
        >
          <header className="flex items-start gap-4 px-5 pt-4 pb-3">
            <div className="min-w-0 flex-1">
              <Base.Title className="text-[16px] leading-6 font-semibold">{title}</Base.Title>
              {lead ? <Base.Description className="mt-0.5 text-muted">{lead}</Base.Description> : null}
            </div>
            <Base.Close
              aria-label="Close"
              className="-mr-1.5 grid size-7 place-items-center rounded-md text-muted hover:bg-sunken hover:text-text"
            >
              <X aria-hidden className="size-4" />
            </Base.Close>
          </header>
          <div className="min-h-0 flex-1 overflow-y-auto px-5 pb-5">{children}</div>
          {actions ? (
            <footer className="flex flex-wrap justify-end gap-2 border-t px-5 py-3">{actions}</footer>
          ) : null}
        </Base.Popup>
      </Base.Portal>
    </Base.Root>
  );
}
