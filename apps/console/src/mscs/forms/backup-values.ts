/** Converts the backups that Bulkhead takes between the fleet file and form values. */
import {
  backupMachineOf,
  databaseSecretName,
  type GroupName,
  groupPath,
  withBackups,
  witnessOf,
} from "@bulkhead/core/draft/database-edits";
import type { Machine } from "@bulkhead/core/draft/machines";
import { mapAt, type Path, type PlainMap } from "@bulkhead/core/draft/plain-data";
import { type Field, isSameName, onlyFields } from "@bulkhead/core/fleet";
import { groupFields } from "@bulkhead/core/mscs";
import { withOutput } from "../../forms/edit.ts";
import type { SelectOption } from "../../forms/fields.tsx";
import { type Settings, toFileValues, toFormValues } from "../../forms/settings.ts";

/** Without the fields for the admin's own tool. */
export const backupFields: Field[] = onlyFields(groupFields, "backup")
  .flatMap(({ fields }): readonly Field[] => fields)
  .filter(({ name }) => !["command", "args", "user"].includes(name));

export const backupPath = (file: PlainMap, name: GroupName): Path => [...groupPath(file, name), "backup"];

/** A group without such backups gets the same proposal as on the command line. */
function withProposal(file: PlainMap, name: GroupName): PlainMap {
  if (backupMachineOf(file, name) !== "") return file;
  const keySecret = databaseSecretName("backup-key", name.group);
  return withBackups(file, name, { machine: witnessOf(file, name), keySecret });
}

export function backupValues(file: PlainMap, name: GroupName): Settings {
  return toFormValues(backupFields, mapAt(withProposal(file, name), ...backupPath(file, name)));
}

export function withBackupValues(file: PlainMap, name: GroupName, values: Settings): PlainMap {
  return withOutput(withProposal(file, name), backupPath(file, name), {
    before: toFileValues(backupFields, backupValues(file, name)),
    now: toFileValues(backupFields, values),
  });
}

/** Suitable machines come first. */
export function backupMachines(machines: readonly Machine[], pair: string): SelectOption[] {
  const options = machines.map(({ name, state, roles }) => {
    const own = roles.find(({ cluster }) => isSameName(cluster, pair))?.kind;
    const why = roles.some(({ kind }) => kind === "wlbs")
      ? "it is a front host"
      : own === "mscs"
        ? "it is a node of this pair"
        : state === "not enrolled" && "it is not enrolled";
    const notes = [own === "witness" && "the witness", state !== "online" && state].filter(Boolean);
    const text = notes.length === 0 ? name : `${name} (${notes.join(", ")})`;
    return { value: name, text: why ? `${name} (unavailable): ${why}` : text, isDisabled: Boolean(why) };
  });
  return options.sort((a, b) => Number(a.isDisabled) - Number(b.isDisabled));
}
