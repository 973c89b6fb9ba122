/** The form for a resource's properties. Each type's fields come from the registry in core. */

import { fullAddress, machinesNamed } from "@bulkhead/core/draft/machines";
import { entriesAt, listAt, mapAt, textAt } from "@bulkhead/core/draft/plain-data";
import { formatList, serviceId } from "@bulkhead/core/fleet";
import {
  type ResourceTypeName,
  resourceType,
  resourceTypes,
  unsupportedResourceTypes,
} from "@bulkhead/core/mscs";
import { Disclosure } from "@bulkhead/ui/disclosure.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { useState } from "react";
import { useForm } from "react-hook-form";
import { withOutput } from "../../forms/edit.ts";
import { toFieldText } from "../../forms/field-text.ts";
import { FormCheckboxGroup, FormSection } from "../../forms/fields.tsx";
import { FormLayout } from "../../forms/form-layout.tsx";
import { useOpenedDraft } from "../../forms/form-page.tsx";
import { NameField } from "../../forms/name-field.tsx";
import { AddressField, InterfaceField } from "../../forms/network-fields.tsx";
import { MoreSettings, SettingField } from "../../forms/setting-field.tsx";
import { OcfParameters } from "./ocf-parameters.tsx";
import { ResourcePolicySection } from "./resource-policy-section.tsx";
import {
  missingDependencies,
  newResource,
  type ResourceValues,
  resourceFile,
  resourceValues,
  runsFields,
  typeOf,
  withoutResource,
} from "./resource-values.ts";

interface ResourceFormProps {
  cluster: string;
  group: string;
  /** Null for a new resource. */
  name: string | null;
}

export function ResourceForm({ cluster, group, name }: ResourceFormProps) {
  const { file, machines } = useOpenedDraft();
  const path = ["mscs", cluster, "groups", group, "resources"];
  const nodes = listAt(file, "mscs", cluster, "nodes");
  const servers = machinesNamed(machines, nodes);
  const siblings = entriesAt(file, ...path).filter(([key]) => key !== name);
  const others = siblings.map(([key, resource]) => ({ name: key, type: typeOf(resource) }));
  const dependents = siblings.filter(([, resource]) => listAt(resource, "dependsOn").includes(name ?? ""));
  const written = name === null ? {} : mapAt(file, ...path, name);
  const [type, setType] = useState(typeOf(written));
  const before = resourceValues(name ?? "", written);
  const form = useForm<ResourceValues>({ defaultValues: before });
  const choose = (next: ResourceTypeName) => {
    setType(next);
    form.reset({
      ...form.getValues(),
      type: next,
      settings: newResource(next).settings,
      times: newResource(next).times,
      nodes: newResource(next).nodes,
    });
  };
  const currentAddress = textAt(written, "address");
  const withFullAddress = (values: ResourceValues): ResourceValues => {
    const typed = toFieldText(values.settings["address"]);
    if (type !== "ipAddress" || typed === currentAddress) return values;
    return { ...values, settings: { ...values.settings, address: fullAddress(typed, servers) } };
  };
  return (
    <FormLayout
      title={name === null ? `New resource in ${serviceId(cluster, group)}` : `Edit ${name}`}
      lead={resourceType(type).help}
      tier="mscs"
      cluster={cluster}
      form={form}
      renames={name === null ? null : [...path, name]}
      toEdit={(values) => ({
        summary:
          name === null
            ? `Add resource ${values.name} to ${serviceId(cluster, group)}`
            : `Change resource ${name} of ${serviceId(cluster, group)}`,
        file: withOutput(file, [...path, name ?? values.name], {
          before: resourceFile(before, nodes),
          now: resourceFile(withFullAddress(values), nodes),
        }),
      })}
      removal={
        name === null
          ? null
          : {
              label: "Remove resource",
              edit: () => ({
                summary: `Remove resource ${name} from ${serviceId(cluster, group)}`,
                file: withoutResource(file, path, name),
              }),
              blockedBy:
                others.length === 0
                  ? `To remove the last resource, remove ${serviceId(cluster, group)}.`
                  : null,
              note:
                dependents.length === 0
                  ? null
                  : `Removing it also changes the dependencies of ${formatList(dependents.map(([key]) => key))}.`,
            }
      }
    >
      <NameField parent={path} name={name} example="ip or disk" />
      {name === null ? <TypeField type={type} onChoose={choose} /> : null}
      {type === "ipAddress" ? (
        <FormSection title="Settings">
          <AddressField name="settings.address" label="Address" servers={servers} current={currentAddress} />
          <InterfaceField
            name="settings.interface"
            servers={servers}
            automatic="the interface in the address's subnet"
          />
        </FormSection>
      ) : (
        <SettingsSection cluster={cluster} type={type} others={others} />
      )}
      <DependencySection form={form} type={type} others={others} nodes={nodes} />
      <ResourcePolicySection type={type} />
    </FormLayout>
  );
}

type SiblingResources = readonly { name: string; type: ResourceTypeName }[];

interface SettingsSectionProps {
  cluster: string;
  type: ResourceTypeName;
  others: SiblingResources;
}

/** The raw parameters come last, below the fields generated from the agent's metadata that edit them. */
function SettingsSection({ cluster, type, others }: SettingsSectionProps) {
  const { fields } = resourceType(type);
  const first = fields.filter(({ name }) => name !== "parameters");
  const last = fields.filter(({ name }) => name === "parameters");
  return (
    <FormSection title="Settings">
      {first.map((field) => (
        <SettingField key={`${type} ${field.name}`} field={field} others={others} />
      ))}
      {type === "ocf" ? <OcfParameters cluster={cluster} /> : null}
      {last.map((field) => (
        <SettingField key={`${type} ${field.name}`} field={field} others={others} />
      ))}
    </FormSection>
  );
}

interface DependencySectionProps {
  form: ReturnType<typeof useForm<ResourceValues>>;
  type: ResourceTypeName;
  others: SiblingResources;
  nodes: readonly string[];
}

function DependencySection({ form, type, others, nodes }: DependencySectionProps) {
  const missing = missingDependencies(type, form.watch("dependsOn"), others);
  const fields = runsFields(type, form.watch("nodes.runs"));
  const runs = fields.find(({ name }) => name === "runs");
  return (
    <FormSection title="Dependencies and owners">
      <FormCheckboxGroup<ResourceValues>
        name="dependsOn"
        label="Depends on"
        help="Dependencies start before this resource and stop after it."
        empty="The group has no other resources yet."
        options={others.map((other) => ({ value: other.name, text: other.name }))}
      />
      {missing.length > 0 ? (
        <Notice role="warn" title="The plan will be refused">
          {missing.map((sentence) => (
            <p key={sentence}>{sentence}</p>
          ))}
        </Notice>
      ) : null}
      <FormCheckboxGroup<ResourceValues>
        name="possibleOwners"
        label="Possible owners"
        help="Leave both unchecked to allow both. A group can run only on nodes that all of its resources allow."
        empty="The pair has no nodes yet."
        options={nodes.map((node) => ({ value: node, text: node }))}
      />
      {runs ? <SettingField key={type} field={runs} part="nodes" /> : null}
      <MoreSettings title="Clone settings" fields={fields.filter((field) => field !== runs)} part="nodes" />
    </FormSection>
  );
}

interface TypeFieldProps {
  type: ResourceTypeName;
  onChoose: (type: ResourceTypeName) => void;
}

function TypeField({ type, onChoose }: TypeFieldProps) {
  return (
    <div className="grid gap-1">
      <fieldset className="grid gap-x-4 gap-y-1 sm:grid-cols-3">
        <legend className="mb-1 text-dense font-medium">Type</legend>
        {resourceTypes.map((each) => (
          <label key={each.type} title={each.help} className="flex items-center gap-2 text-dense">
            <input
              type="radio"
              name="resource-type"
              checked={each.type === type}
              onChange={() => onChoose(each.type)}
              className="size-4 accent-ink"
            />
            {each.title}
          </label>
        ))}
      </fieldset>
      <Disclosure summary="Unsupported MSCS resource types" className="mt-1">
        <dl className="grid gap-1 text-dense">
          {unsupportedResourceTypes.map(({ title, why }) => (
            <div key={title}>
              <dt className="inline font-medium">{title}: </dt>
              <dd className="inline text-muted">{why}</dd>
            </div>
          ))}
        </dl>
      </Disclosure>
    </div>
  );
}
