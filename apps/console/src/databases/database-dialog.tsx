/** The dialog of each button on a database's page, and of its fixes. */
import type { DatabaseTarget } from "@bulkhead/api";
import { serviceId } from "@bulkhead/core/fleet";
import { Dialog } from "@bulkhead/ui/dialog.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { type ReactNode, useState } from "react";
import { CopyForm, RecoverForm } from "./copy-forms.tsx";
import { CreateForm } from "./create-form.tsx";
import { CutOverForm, DatabaseJobForm } from "./job-form.tsx";
import { KeepOpenContext } from "./new-login.tsx";
import { PasswordForm } from "./password-form.tsx";
import { RestoreForm } from "./restore-form.tsx";
import { UpgradeForm } from "./upgrade-form.tsx";

const titles = {
  create: "Create a database in",
  changePassword: "Change a password in",
  backUp: "Back up",
  testRestore: "Test the backup of",
  restart: "Restart",
  enableChecksums: "Enable checksums for",
  restore: "Restore",
  upgrade: "Upgrade",
  copy: "Start a copy of",
  recover: "Recover data in",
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
  const [isKept, setKept] = useState(false);
  const [wasDismissed, setDismissed] = useState(false);
  return (
    <Dialog
      open
      onClose={isKept ? () => setDismissed(true) : onClose}
      title={`${titles[verb]} ${serviceId(target.cluster, target.group)}`}
      width="lg"
    >
      <div className="grid grid-cols-1 gap-4">
        {isKept && wasDismissed ? (
          <Notice
            role="warn"
            title="Copy the connection string first, and then use the button below to close."
            live
          />
        ) : null}
        <KeepOpenContext value={setKept}>
          <Form {...props} />
        </KeepOpenContext>
      </div>
    </Dialog>
  );
}

function Form({ verb, ...props }: DatabaseDialogProps): ReactNode {
  if (verb === "create") return <CreateForm {...props} />;
  if (verb === "changePassword") return <PasswordForm {...props} />;
  if (verb === "restore") return <RestoreForm {...props} />;
  if (verb === "upgrade") return <UpgradeForm {...props} />;
  if (verb === "copy") return <CopyForm {...props} />;
  if (verb === "recover") return <RecoverForm {...props} />;
  return verb === "cutOver" ? <CutOverForm {...props} /> : <DatabaseJobForm verb={verb} {...props} />;
}
