/** The form for a port rule, and the shorter one for only its weights or priorities. */

import { addressOf, rulesOf } from "@bulkhead/core/draft/cluster-edits";
import { entriesAt, listAt, mapAt, setAt } from "@bulkhead/core/draft/plain-data";
import { inSentence, onlyFields, policyFields, serviceId } from "@bulkhead/core/fleet";
import { ruleFields } from "@bulkhead/core/wlbs";
import { useForm } from "react-hook-form";
import { withOutput } from "../../forms/edit.ts";
import { FormSection, FormSelect } from "../../forms/fields.tsx";
import { FormLayout } from "../../forms/form-layout.tsx";
import { useOpenedDraft } from "../../forms/form-page.tsx";
import { NameField } from "../../forms/name-field.tsx";
import { MoreSettings, SettingFields } from "../../forms/setting-field.tsx";
import { HookSection, LoadSection, PortFields, ProbeSection } from "./rule-sections.tsx";
import { appliesInMode, checkRule, newRule, type RuleValues, ruleFile, ruleValues } from "./rule-values.ts";

const distributionFields = onlyFields(ruleFields, "mode", "affinity");
const otherFields = policyFields(
  ruleFields,
  "vip",
  "ports",
  "protocol",
  "mode",
  "affinity",
  "probe",
  "hooks",
);

/** @param name Null for a new rule. */
function useRuleForm(cluster: string, name: string | null) {
  const { file } = useOpenedDraft();
  const written = mapAt(file, "wlbs", cluster);
  const rules = rulesOf(written);
  const before = ruleValues(name ?? "", name === null ? newRule : mapAt(rules, name), written);
  const path = ["wlbs", cluster, "rules"];
  return {
    form: useForm<RuleValues>({ defaultValues: before }),
    hosts: Object.keys(mapAt(written, "hosts")),
    workers: Object.keys(mapAt(written, "workers")),
    vips: listAt(written, "vips").map(addressOf),
    others: entriesAt(rules).filter(([other]) => other !== name),
    withRule: (values: RuleValues) => {
      const output = { before: ruleFile(before, written), now: checkRule(ruleFile(values, written)) };
      return setAt(file, path, withOutput(rules, [name ?? values.name], output));
    },
    withoutRule: () => setAt(file, path, setAt(rules, [name ?? ""], undefined)),
  };
}

export function RuleForm({ cluster, name }: { cluster: string; name: string | null }) {
  const { form, hosts, vips, workers, others, withRule, withoutRule } = useRuleForm(cluster, name);
  const mode = form.watch("settings.mode");
  const isNew = name === null;
  const parent = ["wlbs", cluster, "rules"];
  return (
    <FormLayout
      title={isNew ? "New port rule" : `Edit port rule ${serviceId(cluster, name)}`}
      lead="A port rule decides how the hosts share the clients of some ports."
      tier="wlbs"
      cluster={cluster}
      form={form}
      renames={isNew ? null : [...parent, name]}
      toEdit={(values) => ({
        summary: isNew
          ? `Add port rule ${values.name} to ${cluster}`
          : `Change port rule ${serviceId(cluster, name)}`,
        file: withRule(values),
      })}
      removal={
        isNew
          ? null
          : {
              label: "Remove port rule",
              edit: () => ({ summary: `Remove port rule ${serviceId(cluster, name)}`, file: withoutRule() }),
              note: "Without a rule, the default host gets all clients of these ports.",
            }
      }
    >
      <NameField
        parent={parent}
        name={name}
        example="https"
        others={[...others.map(([other]) => other), ...workers]}
      />
      <PortFields others={others} />
      <FormSelect
        name="settings.vip"
        label="Virtual IP"
        help="The virtual IP that the rule applies to."
        options={["all", ...vips].map((value) => ({ value, text: value }))}
      />
      <FormSection title="Distribution">
        <SettingFields fields={distributionFields.filter((field) => appliesInMode(field, mode))} />
        <MoreSettings
          title="More rule settings"
          fields={otherFields.filter((field) => appliesInMode(field, mode))}
        />
      </FormSection>
      <LoadSection hosts={hosts} />
      {mode === "disabled" ? null : <ProbeSection />}
      <HookSection />
    </FormLayout>
  );
}

export function WeightsForm({ cluster, name }: { cluster: string; name: string }) {
  const { form, hosts, withRule } = useRuleForm(cluster, name);
  const mode = form.getValues("settings.mode");
  const what = mode === "single" ? "Priorities" : "Weights";
  return (
    <FormLayout
      title={`${what} of port rule ${serviceId(cluster, name)}`}
      lead={
        mode === "disabled"
          ? "This rule blocks its ports, so it has no weights."
          : "Open connections stay on their hosts."
      }
      tier="wlbs"
      cluster={cluster}
      form={form}
      toEdit={(values) => ({
        summary: `Change the ${inSentence(what)} of port rule ${serviceId(cluster, name)}`,
        file: withRule(values),
      })}
    >
      <LoadSection hosts={hosts} />
    </FormLayout>
  );
}
