/** The form for a pair: nodes, witness, networks, fencing and timing. A new pair continues with its first group. */

import { machinesNamed } from "@bulkhead/core/draft/machines";
import { mapAt, setAt, textAt } from "@bulkhead/core/draft/plain-data";
import { withoutWitness } from "@bulkhead/core/mscs";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { useForm, useFormContext, useWatch } from "react-hook-form";
import { withOutput } from "../../forms/edit.ts";
import { FieldRow, FormSection, FormSelect } from "../../forms/fields.tsx";
import { FormLayout } from "../../forms/form-layout.tsx";
import { useOpenedDraft } from "../../forms/form-page.tsx";
import { machineOptions, TooFewMachines } from "../../forms/machine-pickers.tsx";
import { NameField } from "../../forms/name-field.tsx";
import { MoreSettings } from "../../forms/setting-field.tsx";
import { draftPath, groupFormPath } from "../../paths.ts";
import { FencingSection } from "./fencing-section.tsx";
import { NetworksSection } from "./networks-section.tsx";
import { type PairValues, pairFile, pairSettings, pairValues, tokenSettings } from "./pair-values.ts";
import { TimingSection } from "./timing-section.tsx";

/** @param name Null for a new pair. */
export function PairForm({ name }: { name: string | null }) {
  const { file, machines } = useOpenedDraft();
  const isNew = name === null;
  const before = pairValues(name ?? "", isNew ? {} : mapAt(file, "mscs", name));
  const form = useForm<PairValues>({ defaultValues: before });
  const nodes = machinesNamed(machines, useWatch({ control: form.control, name: ["first", "second"] }));
  const isAdopted = !isNew && textAt(file, "mscs", name, "engine") === "adopted";
  // A preset also replaces a token timeout that the file spells out with its default.
  const baseFor = ({ timing }: PairValues) =>
    !isNew && timing ? setAt(file, ["mscs", name, "tokenMs"], undefined) : file;
  return (
    <FormLayout
      title={isNew ? "New pair" : `Edit ${name}`}
      lead="Two nodes and a witness. When you apply the plan, their agents set up Corosync and Pacemaker."
      tier="mscs"
      cluster={name}
      form={form}
      renames={isNew ? null : ["mscs", name]}
      toEdit={(values) => ({
        summary: `${isNew ? "Add" : "Change"} pair ${name ?? values.name}`,
        file: withOutput(baseFor(values), ["mscs", name ?? values.name], {
          before: pairFile(before),
          now: { ...pairFile(values), groups: isNew ? {} : undefined },
        }),
      })}
      next={(values) => (isNew ? groupFormPath(values.name, null) : draftPath)}
      removal={
        isNew
          ? null
          : {
              label: "Remove pair",
              edit: () => ({ summary: `Remove pair ${name}`, file: setAt(file, ["mscs", name], undefined) }),
            }
      }
    >
      <TooFewMachines machines={machines} role={{ kind: "mscs", cluster: name ?? "" }} needed={2}>
        A pair needs two nodes, plus a third machine as the witness.
      </TooFewMachines>
      <NameField parent={["mscs"]} name={name} example="data" />
      <NodesSection cluster={name ?? ""} />
      <NetworksSection form={form} machines={machines} />
      <FencingSection nodes={nodes} isNew={isNew} />
      {isAdopted ? null : <TimingSection nodes={nodes} isNew={isNew} />}
      <MoreSettings
        title="More pair settings"
        fields={isAdopted ? [...pairSettings, ...tokenSettings] : pairSettings}
      />
    </FormLayout>
  );
}

const requireNode = (value: string) => value !== "" || "Choose a node.";

function NodesSection({ cluster }: { cluster: string }) {
  const { machines } = useOpenedDraft();
  const [first, second, witness] = useFormContext<PairValues>().watch(["first", "second", "witness"]);
  const options = machineOptions(machines, { kind: "mscs", cluster });
  const others = machines.filter(({ name }) => name !== first && name !== second);
  return (
    <FormSection title="Nodes" note="A machine that is in another pair or in the front tier is unavailable.">
      <FieldRow>
        <FormSelect<PairValues> name="first" label="First node" options={options} validate={requireNode} />
        <FormSelect<PairValues>
          name="second"
          label="Second node"
          options={options}
          validate={(value) =>
            value !== "" && value === first ? "Choose two different nodes." : requireNode(value)
          }
        />
      </FieldRow>
      <FormSelect<PairValues>
        name="witness"
        label="Witness"
        help="A third machine that casts the deciding vote. It does not run groups."
        options={[{ value: "", text: "none" }, ...machineOptions(others, { kind: "witness", cluster })]}
        validate={(value) =>
          value === "" || ![first, second].includes(value) || "The witness cannot be a node of the pair."
        }
      />
      {witness === "" ? (
        <Notice role="warn" title="Without a witness, the pair is not protected">
          Shared disks are not allowed: {withoutWitness}.
        </Notice>
      ) : null}
    </FormSection>
  );
}
