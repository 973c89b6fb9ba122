/** The forms for a cluster. A new one gets its hosts, virtual IP and first port rule at once. */

import { addressOf, dedicatedAddress, hostsMax } from "@bulkhead/core/draft/cluster-edits";
import { cidrText, fullAddress, type Machine, machinesNamed, timersFor } from "@bulkhead/core/draft/machines";
import { mapAt, type PlainMap, setAt } from "@bulkhead/core/draft/plain-data";
import { formatList, onlyFields } from "@bulkhead/core/fleet";
import { clusterFields, ruleFields } from "@bulkhead/core/wlbs";
import { useForm, useWatch } from "react-hook-form";
import { withOutput } from "../../forms/edit.ts";
import { FormSection } from "../../forms/fields.tsx";
import { FormLayout } from "../../forms/form-layout.tsx";
import { useOpenedDraft } from "../../forms/form-page.tsx";
import { MachineCheckboxes, TooFewMachines } from "../../forms/machine-pickers.tsx";
import { NameField } from "../../forms/name-field.tsx";
import { AddressField } from "../../forms/network-fields.tsx";
import { MoreSettings, SettingFields } from "../../forms/setting-field.tsx";
import { type Settings, toFileValues, toFormValues } from "../../forms/settings.ts";
import { useSuggestion } from "../../forms/use-suggestion.ts";
import { PortFields, ProbeSection } from "./rule-sections.tsx";
import { checkRule, firstRuleName, newRule, type RuleValues, ruleFile, ruleValues } from "./rule-values.ts";

/** Virtual IPs, hosts and rules have their own forms. The application is edited in the fleet file. */
const clusterSettings = clusterFields.filter(({ kind }) => !["list", "map", "object"].includes(kind));

export function ClusterForm({ name }: { name: string }) {
  const { file } = useOpenedDraft();
  const path = ["wlbs", name];
  const before = toFormValues(clusterSettings, mapAt(file, ...path));
  const form = useForm({ defaultValues: { name, settings: before } });
  return (
    <FormLayout
      title={`Edit ${name}`}
      lead="These settings apply to every host."
      tier="wlbs"
      cluster={name}
      form={form}
      renames={path}
      toEdit={({ settings }) => ({
        summary: `Change cluster ${name}`,
        file: withOutput(file, path, {
          before: toFileValues(clusterSettings, before),
          now: toFileValues(clusterSettings, settings),
        }),
      })}
      removal={{
        label: "Remove cluster",
        edit: () => ({ summary: `Remove cluster ${name}`, file: setAt(file, path, undefined) }),
      }}
    >
      <NameField parent={["wlbs"]} name={name} />
      <SettingFields fields={clusterSettings} />
    </FormLayout>
  );
}

/** The name is the cluster's. The other rule values describe its first rule. */
interface NewClusterValues extends RuleValues {
  hosts: string[];
  vip: string;
  cluster: Settings;
}

function newClusterFile(values: NewClusterValues, hosts: readonly Machine[]): PlainMap {
  const vip = fullAddress(values.vip, hosts);
  const entries = hosts.map((host, i) => {
    const own = dedicatedAddress(host, addressOf(vip));
    return [host.name, { id: i + 1, dedicatedIp: own && cidrText(own) }] as const;
  });
  return {
    vips: [vip],
    ...toFileValues(clusterSettings, values.cluster),
    hosts: Object.fromEntries(entries),
    rules: { [firstRuleName(values.settings)]: checkRule(ruleFile(values, {})) },
  };
}

/** Unlike the schema's defaults, these need no change to routers or switches. */
const onAnyNetwork = { mode: "direct", heartbeatTransport: "unicast" };

function NewClusterSettings({ hosts }: { hosts: readonly Machine[] }) {
  useSuggestion("cluster.heartbeat.choice", timersFor(hosts).front.preset);
  return <MoreSettings title="More cluster settings" fields={clusterSettings} part="cluster" />;
}

const newHost = { kind: "wlbs", cluster: "" } as const;

function validateHostCount({ length }: readonly string[]): true | string {
  if (length === 0) return "Choose at least one machine.";
  return length <= hostsMax || `A cluster has at most ${hostsMax} hosts.`;
}

export function NewClusterForm() {
  const { file, machines } = useOpenedDraft();
  const form = useForm<NewClusterValues>({
    defaultValues: {
      ...ruleValues("", newRule, {}),
      hosts: [],
      vip: "",
      cluster: toFormValues(clusterSettings, onAnyNetwork),
    },
  });
  const hosts = machinesNamed(machines, useWatch({ control: form.control, name: "hosts" }));
  const validateNetwork = (vip: string) => {
    const outside = hosts.filter((host) => !dedicatedAddress(host, vip)).map(({ name }) => name);
    return (
      outside.length === 0 ||
      `Every host needs its own IPv4 address in the network of ${vip}. It is missing on ${formatList(outside)}.`
    );
  };
  return (
    <FormLayout
      title="New cluster"
      lead="The hosts share a virtual IP, and each serves its part of the clients. Your servers must listen on that address, or on all addresses."
      tier="wlbs"
      cluster={null}
      form={form}
      toEdit={(values) => ({
        summary: `Add cluster ${values.name}`,
        file: setAt(file, ["wlbs", values.name], newClusterFile(values, hosts)),
      })}
    >
      <TooFewMachines machines={machines} role={newHost} needed={1}>
        A host must be enrolled, and cannot belong to another cluster or to a pair.
      </TooFewMachines>
      <NameField parent={["wlbs"]} name={null} example="web" />
      <MachineCheckboxes
        name="hosts"
        label="Hosts"
        help="Each host's address in the virtual IP's network becomes its dedicated IP."
        machines={machines}
        role={newHost}
        validate={validateHostCount}
      />
      <FormSection title="Virtual IP and ports" note="You can add more virtual IPs and port rules afterward.">
        <AddressField name="vip" label="Virtual IP" servers={hosts} validate={validateNetwork} />
        <PortFields others={[]} />
        <SettingFields fields={onlyFields(ruleFields, "affinity")} />
      </FormSection>
      <ProbeSection />
      <NewClusterSettings hosts={hosts} />
    </FormLayout>
  );
}
