/** Creates a group together with its address, disk and service, so that it is never empty. */

import { fullAddress, machinesNamed } from "@bulkhead/core/draft/machines";
import { listAt, mapAt, plainAt, setAt, textAt } from "@bulkhead/core/draft/plain-data";
import { type Field, formatList } from "@bulkhead/core/fleet";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { useForm, useFormContext, useWatch } from "react-hook-form";
import { FormCheckbox, FormSection, FormSelect } from "../../forms/fields.tsx";
import { FormLayout } from "../../forms/form-layout.tsx";
import { useOpenedDraft } from "../../forms/form-page.tsx";
import { NameField } from "../../forms/name-field.tsx";
import { AddressField } from "../../forms/network-fields.tsx";
import { MoreSettings, SettingFields } from "../../forms/setting-field.tsx";
import { ownerOrders } from "./group-values.ts";
import {
  diskFields,
  type NewGroupValues,
  newGroupFile,
  newGroupValues,
  serviceTypes,
  validateParts,
  withService,
} from "./new-group.ts";
import { OcfParameters } from "./ocf-parameters.tsx";

const isEssential = ({ isRequired, kind, name }: Field) =>
  isRequired || kind === "choice" || name === "waitForFencing";
const isOptional = (field: Field) => !isEssential(field);

export function GroupWizard({ cluster }: { cluster: string }) {
  const { file, machines } = useOpenedDraft();
  const pair = mapAt(file, "mscs", cluster);
  const nodes = listAt(pair, "nodes");
  const servers = machinesNamed(machines, nodes);
  const isAdopted = textAt(pair, "engine") === "adopted";
  const missing = isAdopted ? [] : ["witness", "fencing"].filter((part) => !plainAt(pair, part));
  const form = useForm({ defaultValues: newGroupValues({ hasDisk: missing.length === 0, isAdopted }) });
  const [hasAddress, hasDisk] = useWatch({ control: form.control, name: ["hasAddress", "hasDisk"] });
  return (
    <FormLayout
      title={`New group in ${cluster}`}
      lead="A group's address, disk and service run on one node, and move together if that node fails."
      tier="mscs"
      cluster={cluster}
      form={form}
      toEdit={(values) => ({
        summary: `Add group ${values.name} to ${cluster}`,
        file: setAt(
          file,
          ["mscs", cluster, "groups", values.name],
          newGroupFile({ ...values, address: fullAddress(values.address, servers) }),
        ),
      })}
    >
      <NameField parent={["mscs", cluster, "groups"]} name={null} example="sql" />
      <FormSelect
        name="group.preferredOwners"
        label="Preferred owners"
        help="Where the group runs when both nodes are up, in order of preference."
        options={ownerOrders(nodes)}
      />
      <FormSection title="1. Address">
        <FormCheckbox<NewGroupValues> name="hasAddress" label="Clients connect to this group" />
        {hasAddress ? <AddressField name="address" label="Address" servers={servers} /> : null}
      </FormSection>
      <FormSection title="2. Disk">
        <FormCheckbox<NewGroupValues>
          name="hasDisk"
          label="Keep data on a shared disk"
          help="Both nodes must reach the disk, and it must already have a file system."
        />
        {hasDisk && missing.length > 0 ? (
          <Notice role="warn" title="The plan will be refused">
            A shared disk needs a witness and fencing. Edit pair {cluster}, and add the {formatList(missing)}.
          </Notice>
        ) : null}
        {hasDisk ? (
          <>
            <SettingFields fields={diskFields.filter(isEssential)} part="disk" />
            <MoreSettings title="More disk settings" fields={diskFields.filter(isOptional)} part="disk" />
          </>
        ) : null}
      </FormSection>
      <ServiceSection cluster={cluster} />
    </FormLayout>
  );
}

const serviceNamed = (name: string) => serviceTypes.find(({ type }) => type === name);

function ServiceSection({ cluster }: { cluster: string }) {
  const { watch, getValues, reset } = useFormContext<NewGroupValues>();
  const service = serviceNamed(watch("service"));
  return (
    <FormSection title="3. Service" note="It starts after the address and the disk, and stops before them.">
      <FormSelect<NewGroupValues>
        name="service"
        label="Service"
        help={service?.help}
        options={[
          ...serviceTypes.map(({ type, title }) => ({ value: type, text: title })),
          { value: "none", text: "none" },
        ]}
        validate={() => validateParts(getValues())}
        onChoose={(type) => reset(withService(getValues(), type))}
      />
      {service ? (
        <div key={service.type} className="grid gap-4">
          <SettingFields fields={service.fields.filter(isEssential)} />
          {service.type === "ocf" ? <OcfParameters cluster={cluster} /> : null}
          <MoreSettings title="More service settings" fields={service.fields.filter(isOptional)} />
        </div>
      ) : null}
    </FormSection>
  );
}
