/** A group's properties as a form. */
import { useForm } from "react-hook-form";
import { valueAt } from "../../fleet-file/fleet-document.ts";
import { FieldRow, FormPart, FormSelect } from "./fields.tsx";
import { FormFrame } from "./form-frame.tsx";
import { type GroupValues, groupFile, groupSettings, groupValues, ownerOrders } from "./group-values.ts";
import { NameField } from "./name-field.tsx";
import { SettingField } from "./setting-field.tsx";

interface GroupFormProps {
  yaml: string;
  cluster: string;
  /** Null = a new group. */
  name: string | null;
}

const hours = Array.from({ length: 24 }, (_, hour) => ({ value: String(hour), text: `${hour}:00` }));

export function GroupForm({ yaml, cluster, name }: GroupFormProps) {
  const path = ["mscs", cluster, "groups"];
  const groups = (valueAt(yaml, path) ?? {}) as Record<string, Record<string, unknown>>;
  const nodes = (valueAt(yaml, ["mscs", cluster, "nodes"]) ?? []) as string[];
  const before = groupValues(name ?? "", name ? (groups[name] ?? {}) : {});
  const form = useForm<GroupValues>({ defaultValues: before });
  return (
    <FormFrame
      yaml={yaml}
      what="group"
      name={name}
      path={path}
      place={cluster}
      lead={`A set of resources that run and move together.${name === null ? " You add the resources afterwards." : ""}`}
      form={form}
      before={before}
      toFile={(values) => ({ ...groupFile(values), ...(name === null ? { resources: {} } : {}) })}
      pair={cluster}
    >
      <NameField isNew={name === null} what="group" example="sql" taken={Object.keys(groups)} />
      <FormSelect<GroupValues>
        name="settings.preferredOwners"
        label="Preferred owners"
        help="Where it runs when both nodes are up, in order of preference."
        options={ownerOrders(nodes)}
      />
      {sections.map((field) => (
        <SettingField key={field.name} field={field} />
      ))}
      <FailbackPart form={form} />
      <OrderPart />
    </FormFrame>
  );
}

/** Owners are chosen above, from the nodes of the pair. */
const others = groupSettings.filter(({ kind, name }) => kind !== "object" && name !== "preferredOwners");
const sections = groupSettings.filter(({ kind }) => kind === "object");

function OrderPart() {
  return (
    <FormPart title="Start and placement">
      {others.map((field) => (
        <SettingField key={field.name} field={field} />
      ))}
    </FormPart>
  );
}

function FailbackPart({ form }: { form: ReturnType<typeof useForm<GroupValues>> }) {
  const [failback, from, to] = form.watch(["failback", "windowFrom", "windowTo"]);
  return (
    <FormPart title="Failback" note="Whether it returns to its preferred owner when that node is back.">
      <FormSelect<GroupValues>
        name="failback"
        label="Failback"
        options={[
          { value: "prevent", text: "off: it stays until someone moves it" },
          { value: "allow", text: "immediately" },
          { value: "window", text: "only between two hours" },
        ]}
        judge={(value) =>
          value === "prevent" || form.getValues("settings.preferredOwners") !== ""
            ? true
            : "Failback needs a preferred owner to return to."
        }
      />
      {failback === "window" ? (
        <FieldRow>
          <FormSelect<GroupValues>
            name="windowFrom"
            label="From"
            help="Local time of the nodes."
            options={hours}
          />
          <FormSelect<GroupValues>
            name="windowTo"
            label="To"
            help="Not included."
            options={hours}
            judge={() => (from === to ? "Choose two different hours." : true)}
          />
        </FieldRow>
      ) : null}
    </FormPart>
  );
}
