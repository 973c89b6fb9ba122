/** The form for a cluster's host. Its addresses and interfaces come from the machine's inventory. */

import { addressOf, dedicatedAddress, firstFree, withNewHost } from "@bulkhead/core/draft/cluster-edits";
import { cidrText, machinesNamed } from "@bulkhead/core/draft/machines";
import { entriesAt, listAt, mapAt, setAt, textAt } from "@bulkhead/core/draft/plain-data";
import { type Field, isIpv4, onlyFields, policyFields } from "@bulkhead/core/fleet";
import { hostFields } from "@bulkhead/core/wlbs";
import { useForm, useWatch } from "react-hook-form";
import { withOutput } from "../../forms/edit.ts";
import { FormSelect, FormText } from "../../forms/fields.tsx";
import { FormLayout } from "../../forms/form-layout.tsx";
import { useOpenedDraft } from "../../forms/form-page.tsx";
import { machineOptions, TooFewMachines } from "../../forms/machine-pickers.tsx";
import { InterfaceField } from "../../forms/network-fields.tsx";
import { SettingFields } from "../../forms/setting-field.tsx";
import { type Settings, toFileValues, toFormValues } from "../../forms/settings.ts";
import { validateField } from "../../forms/validators.ts";
import { wlbsFormPath } from "../../paths.ts";

const [id, dedicatedIp] = onlyFields(hostFields, "id", "dedicatedIp") as Field[] as [Field, Field];

/** @param name Null for a new host. */
export function HostForm({ cluster, name }: { cluster: string; name: string | null }) {
  const { file, machines } = useOpenedDraft();
  const path = ["wlbs", cluster];
  const written = mapAt(file, ...path);
  const others = entriesAt(written, "hosts").filter(([other]) => other !== name);
  const freeId = firstFree(others.map(([, host]) => host["id"]));
  const before = toFormValues(hostFields, name === null ? { id: freeId } : mapAt(written, "hosts", name));
  const form = useForm<{ name: string; settings: Settings }>({
    defaultValues: { name: name ?? "", settings: before },
  });
  const node = useWatch({ control: form.control, name: "name" });
  const chosen = machinesNamed(machines, [node]);
  const addresses = chosen.flatMap((machine) => machine.addresses);
  const role = { kind: "wlbs", cluster } as const;
  const suggestAddress = (machineName: string) => {
    const network = addressOf(textAt(others[0]?.[1], "dedicatedIp") || (listAt(written, "vips")[0] ?? ""));
    const [own] = machinesNamed(machines, [machineName]).map((machine) => dedicatedAddress(machine, network));
    form.setValue("settings.dedicatedIp", own ? cidrText(own) : "");
    form.setValue("settings.interface", "");
  };
  const validateId = (text: string) => {
    const owner = others.find(([, host]) => Number(textAt(host, "id")) === Number(text));
    return owner ? `${owner[0]} has this ID. The first free one is ${freeId}.` : validateField(id, text);
  };
  return (
    <FormLayout
      title={name === null ? "New host" : `Edit host ${name}`}
      lead="A host serves its share of the cluster's clients."
      tier="wlbs"
      cluster={cluster}
      form={form}
      toEdit={(values) => {
        const now = toFileValues(hostFields, values.settings);
        return name === null
          ? {
              summary: `Add host ${values.name} to ${cluster}`,
              file: setAt(file, path, withNewHost(written, values.name, now)),
            }
          : {
              summary: `Change host ${name} of ${cluster}`,
              file: withOutput(file, [...path, "hosts", name], {
                before: toFileValues(hostFields, before),
                now,
              }),
            };
      }}
      removal={
        name === null ? null : { label: "Remove host", edit: wlbsFormPath(cluster, "remove-host", name) }
      }
    >
      {name === null ? (
        <>
          <TooFewMachines machines={machines} role={role} needed={1}>
            A host must be enrolled, and cannot belong to another cluster or to a pair.
          </TooFewMachines>
          <FormSelect
            name="name"
            label="Machine"
            help="A machine that is in another cluster or in the back tier is unavailable."
            options={machineOptions(machines, role)}
            validate={(value) => value !== "" || "Choose a machine."}
            onChoose={suggestAddress}
          />
        </>
      ) : null}
      <FormSelect
        name="settings.dedicatedIp"
        label={dedicatedIp.title}
        help={dedicatedIp.help}
        options={addresses
          .filter(({ address }) => isIpv4(address))
          .map((own) => ({ value: cidrText(own), text: `${cidrText(own)} (${own.interface})` }))}
        validate={(value) => value !== "" || "Choose the machine's address in the cluster's subnet."}
      />
      <InterfaceField
        name="settings.interface"
        servers={chosen}
        automatic="the interface that has the dedicated IP"
      />
      <FormText
        name="settings.id"
        label={id.title}
        help={id.help}
        mono
        inputMode="numeric"
        validate={validateId}
      />
      <SettingFields fields={policyFields(hostFields)} />
    </FormLayout>
  );
}
