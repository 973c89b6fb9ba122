/** The form that sets up a replicated database's backups, or changes them. */
import { backupMachineOf, type GroupName } from "@bulkhead/core/draft/database-edits";
import { plainAt, setAt } from "@bulkhead/core/draft/plain-data";
import { onlyFields, serviceId } from "@bulkhead/core/fleet";
import { deployFleetWide } from "@bulkhead/core/problems";
import { referencesIn } from "@bulkhead/core/secrets";
import { Notice } from "@bulkhead/ui/notice.tsx";
import type { ReactNode } from "react";
import { useForm } from "react-hook-form";
import { useDenialReason } from "../../auth/role.ts";
import { toFieldText } from "../../forms/field-text.ts";
import { FieldRow, FormSection, FormSelect } from "../../forms/fields.tsx";
import { FormLayout } from "../../forms/form-layout.tsx";
import { useOpenedDraft } from "../../forms/form-page.tsx";
import { MoreSettings, SettingFields } from "../../forms/setting-field.tsx";
import { useBackupKey } from "./backup-key.tsx";
import { backupFields, backupMachines, backupPath, backupValues, withBackupValues } from "./backup-values.ts";

export function BackupForm(name: GroupName): ReactNode {
  const { cluster, group } = name;
  const { file, deployedFile, machines } = useOpenedDraft();
  const id = serviceId(cluster, group);
  const path = backupPath(file, name);
  const isNew = backupMachineOf(file, name) === "";
  const isDeployed = backupMachineOf(deployedFile, name) !== "";
  const settings = backupValues(file, name);
  // A new secret's suggested name begins with `name`.
  const form = useForm({ defaultValues: { name: `${group}-backup`, settings } });
  const [secret] = referencesIn(toFieldText(settings["encryptionKey"]));
  const key = useBackupKey({ cluster, secret, isDeployed });
  const notFleetWide = useDenialReason(deployFleetWide);
  const removal = {
    label: "Stop backups",
    edit: () => ({ summary: `Stop the backups of ${id}`, file: setAt(file, path, undefined) }),
    note: "Stopping the backups restarts the database.",
  };
  return (
    <FormLayout
      title={isNew ? `Set up backups of ${id}` : `Backups of ${id}`}
      lead={
        isDeployed
          ? "Backups that were already taken stay in their place if you choose another."
          : "The deployment installs pgBackRest, restarts the replica and moves the database once. Bulkhead then takes the first backup, and tests it by restoring it."
      }
      tier="mscs"
      cluster={cluster}
      form={form}
      prepare={key.store}
      toEdit={(values) => ({
        summary: `${isNew ? "Set up" : "Change the"} backups of ${id}`,
        file: withBackupValues(file, name, values.settings),
      })}
      blockedBy={(isDeployed ? null : notFleetWide) ?? key.blockedBy}
      removal={isNew ? null : removal}
    >
      {isNew && plainAt(file, ...path) !== undefined ? (
        <Notice role="warn" title="This replaces the check of your own backup tool" />
      ) : null}
      <FormSelect
        name="settings.machine"
        label="Backup machine"
        help="It takes the backups and tests them, so it needs room for a copy of the database. It also stores them, unless you use S3."
        options={backupMachines(machines, cluster)}
        validate={(value) => value !== "" || "Choose a machine."}
      />
      <SettingFields fields={onlyFields(backupFields, "s3")} />
      <FormSection title="Schedule">
        <FieldRow>
          <SettingFields fields={onlyFields(backupFields, "dailyAt", "keepDays", "testEveryDays")} />
        </FieldRow>
        <MoreSettings
          title="More backup settings"
          fields={onlyFields(backupFields, "directory", "stanza", "maxAgeHours")}
        />
      </FormSection>
      <FormSection title="Encryption key">
        {secret === undefined ? (
          <SettingFields fields={onlyFields(backupFields, "encryptionKey")} />
        ) : (
          key.view
        )}
      </FormSection>
    </FormLayout>
  );
}
