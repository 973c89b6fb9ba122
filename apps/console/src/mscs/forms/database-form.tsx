/** The forms for a replicated database's settings and clients, and for the source that it follows. */
import type { GroupName } from "@bulkhead/core/draft/database-edits";
import { mapAt, type Path, plainAt, setAt } from "@bulkhead/core/draft/plain-data";
import { onlyFields, serviceId } from "@bulkhead/core/fleet";
import { resourceType } from "@bulkhead/core/mscs";
import type { ReactNode } from "react";
import { useForm } from "react-hook-form";
import { withOutput } from "../../forms/edit.ts";
import { FormLayout } from "../../forms/form-layout.tsx";
import { useOpenedDraft } from "../../forms/form-page.tsx";
import { SettingFields } from "../../forms/setting-field.tsx";
import { toFileValues, toFormValues } from "../../forms/settings.ts";

const { fields: all } = resourceType("replicatedPostgresql");
const declarations = onlyFields(all, "settings", "clients");
const sourceFields = onlyFields(all, "follow").flatMap(({ fields = [] }) => fields);

interface DatabaseFormProps extends GroupName {
  /** The path of the resource. */
  path: Path;
  what: "settings" | "source";
}

export function DatabaseForm({ cluster, group, path: resource, what }: DatabaseFormProps): ReactNode {
  const { file } = useOpenedDraft();
  const id = serviceId(cluster, group);
  const isSource = what === "source";
  const [path, fields] = isSource ? [[...resource, "follow"], sourceFields] : [resource, declarations];
  const before = toFormValues(fields, mapAt(file, ...path));
  // A new secret's suggested name begins with `name`.
  const form = useForm({ defaultValues: { name: `${group}-source`, settings: before } });
  const removal = {
    label: "Remove source",
    edit: () => ({ summary: `Remove the source of ${id}`, file: setAt(file, path, undefined) }),
    note: "To take writes, cut over before you remove the source.",
  };
  return (
    <FormLayout
      title={isSource ? `Source of ${id}` : `Settings and clients of ${id}`}
      lead={
        isSource
          ? "The database copies an outside primary, and follows it without taking writes until you cut over. If it has data already, click Copy the source on its page after the deployment."
          : "PostgreSQL checks them on both nodes before anything changes. The plan shows which need a restart."
      }
      tier="mscs"
      cluster={cluster}
      form={form}
      toEdit={({ settings }) => ({
        summary: `Change the ${isSource ? "source" : "settings and clients"} of ${id}`,
        file: withOutput(file, path, {
          before: toFileValues(fields, before),
          now: toFileValues(fields, settings),
        }),
      })}
      removal={isSource && plainAt(file, ...path) !== undefined ? removal : null}
    >
      <SettingFields fields={fields} />
    </FormLayout>
  );
}
