/** The form for the properties of an existing group. */

import { listAt, mapAt, setAt } from "@bulkhead/core/draft/plain-data";
import { onlyFields, serviceId } from "@bulkhead/core/fleet";
import { useForm } from "react-hook-form";
import { groupLinks } from "../../fleet-file/rename.ts";
import { withOutput } from "../../forms/edit.ts";
import { FieldRow, FormSection, FormSelect } from "../../forms/fields.tsx";
import { FormLayout } from "../../forms/form-layout.tsx";
import { useOpenedDraft } from "../../forms/form-page.tsx";
import { NameField } from "../../forms/name-field.tsx";
import { SettingFields } from "../../forms/setting-field.tsx";
import { type GroupValues, groupFile, groupSettings, groupValues, ownerOrders } from "./group-values.ts";

const hours = Array.from({ length: 24 }, (_, hour) => ({ value: String(hour), text: `${hour}:00` }));

export function GroupForm({ cluster, name }: { cluster: string; name: string }) {
  const { file } = useOpenedDraft();
  const path = ["mscs", cluster, "groups", name];
  const before = groupValues(name, mapAt(file, ...path));
  const form = useForm<GroupValues>({ defaultValues: before });
  return (
    <FormLayout
      title={`Edit ${serviceId(cluster, name)}`}
      lead="A set of resources that run and move together."
      tier="mscs"
      cluster={cluster}
      form={form}
      renames={path}
      toEdit={(values) => ({
        summary: `Change group ${serviceId(cluster, name)}`,
        file: withOutput(file, path, { before: groupFile(before), now: groupFile(values) }),
      })}
      removal={{
        label: "Remove group",
        edit: () => ({
          summary: `Remove group ${serviceId(cluster, name)}`,
          file: setAt(file, path, undefined),
        }),
      }}
    >
      <NameField parent={path.slice(0, -1)} name={name} />
      <FormSelect<GroupValues>
        name="settings.preferredOwners"
        label="Preferred owners"
        help="Where the group runs when both nodes are up, in order of preference."
        options={ownerOrders(listAt(file, "mscs", cluster, "nodes"))}
      />
      <SettingFields fields={sections} />
      <FailbackSection form={form} />
      <FormSection title="Startup and placement">
        <SettingFields fields={others} />
      </FormSection>
      <FormSection title="Other groups" note="Separate the names of groups with commas.">
        <SettingFields fields={links} />
      </FormSection>
    </FormLayout>
  );
}

const links = onlyFields(groupSettings, ...groupLinks);
/** Preferred owners have their own control, which lists the pair's nodes. */
const others = groupSettings.filter(
  ({ kind, name }) =>
    kind !== "object" && name !== "preferredOwners" && !links.some((link) => link.name === name),
);
const sections = groupSettings.filter(({ kind }) => kind === "object");

function FailbackSection({ form }: { form: ReturnType<typeof useForm<GroupValues>> }) {
  const [failback, from, to] = form.watch(["failback", "windowFrom", "windowTo"]);
  return (
    <FormSection
      title="Failback"
      note="Whether the group returns to its preferred owner when that node recovers."
    >
      <FormSelect<GroupValues>
        name="failback"
        label="Failback"
        options={[
          { value: "prevent", text: "off: stay until moved manually" },
          { value: "allow", text: "immediately" },
          { value: "window", text: "only during a time window" },
        ]}
        validate={(value) =>
          value === "prevent" || form.getValues("settings.preferredOwners") !== ""
            ? true
            : "Failback requires a preferred owner."
        }
      />
      {failback === "window" ? (
        <FieldRow>
          <FormSelect<GroupValues>
            name="windowFrom"
            label="From"
            help="In the nodes' local time."
            options={hours}
          />
          <FormSelect<GroupValues>
            name="windowTo"
            label="To"
            help="The window closes at the start of this hour."
            options={hours}
            validate={() => (from === to ? "Choose two different hours." : true)}
          />
        </FieldRow>
      ) : null}
    </FormSection>
  );
}
