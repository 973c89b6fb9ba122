/** The dialog of each button on a database's page, and of its fixes. */
import type { DatabaseTarget } from "@bulkhead/api";
import { serviceId } from "@bulkhead/core/fleet";
import { Dialog } from "@bulkhead/ui/dialog.tsx";
import type { ReactNode } from "react";
import { CreateForm } from "./create-form.tsx";
import { CutOverForm, DatabaseJobForm } from "./job-form.tsx";
import { RestoreForm } from "./restore-form.tsx";

const titles = {
  create: "Create a database in",
  backUp: "Back up",
  testRestore: "Test the backup of",
  restart: "Restart",
  enableChecksums: "Enable checksums for",
  restore: "Restore",
  follow: "Copy the source of",
  cutOver: "Cut over to",
};

export type DatabaseVerb = keyof typeof titles;

interface DatabaseDialogProps {
  verb: DatabaseVerb;
  target: DatabaseTarget;
  onClose: () => void;
}

export function DatabaseDialog(props: DatabaseDialogProps): ReactNode {
  const { verb, target, onClose } = props;
  return (
    <Dialog
      open
      onClose={onClose}
      title={`${titles[verb]} ${serviceId(target.cluster, target.group)}`}
      width="lg"
    >
      <Form {...props} />
    </Dialog>
  );
}

function Form({ verb, ...props }: DatabaseDialogProps): ReactNode {
  if (verb === "create") return <CreateForm {...props} />;
  if (verb === "restore") return <RestoreForm {...props} />;
  return verb === "cutOver" ? <CutOverForm {...props} /> : <DatabaseJobForm verb={verb} {...props} />;
}
