/** The dialog footer shown after a command is sent: an audit log link and a close button. */
import { Button } from "@bulkhead/ui/button.tsx";
import { buttonVariants } from "@bulkhead/ui/button-variants.ts";
import { useEffect, useRef } from "react";
import { Link } from "../link.tsx";
import { auditPath } from "../paths.ts";

interface ActionFooterProps {
  /** The cluster or pair to filter the audit log by. */
  about: string;
  onClose: () => void;
}

export function ActionFooter({ about, onClose }: ActionFooterProps) {
  const button = useRef<HTMLButtonElement>(null);
  // The submit button is gone, so focus would otherwise fall back to the page behind the dialog.
  useEffect(() => button.current?.focus(), []);
  return (
    <div className="flex flex-wrap justify-end gap-2">
      <Link href={auditPath({ text: about })} className={buttonVariants({})}>
        View in audit log
      </Link>
      <Button ref={button} variant="primary" onClick={onClose}>
        Close
      </Button>
    </div>
  );
}
