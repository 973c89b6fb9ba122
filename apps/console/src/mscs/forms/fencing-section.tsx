/** The fencing section of the pair form: the fence devices in the order in which they are tried, and the watchdog. */
import { defaultWatchdogDevice, fencingFields } from "@bulkhead/core/mscs";
import { Button } from "@bulkhead/ui/button.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { Plus, Trash2 } from "lucide-react";
import { useFieldArray, useFormContext } from "react-hook-form";
import { FormCheckbox, FormSection, FormText, FormTextarea } from "../../forms/fields.tsx";
import { validateField, validateParameters } from "../../forms/validators.ts";
import type { PairValues } from "./pair-values.ts";

const [agentField, , , fallbacksField, watchdogField, watchdogDeviceField] = fencingFields;

const commonAgents = [
  "fence_ipmilan",
  "fence_redfish",
  "fence_virsh",
  "fence_vmware_rest",
  "fence_aws",
  "fence_gce",
  "fence_apc_snmp",
];

export function FencingSection() {
  const { control, watch } = useFormContext<PairValues>();
  const rows = useFieldArray({ control, name: "fenceDevices" });
  const [devices, hasWatchdog, witness] = watch(["fenceDevices", "hasWatchdog", "witness"]);
  const hasAgent = devices.map(({ agent }) => agent.trim() !== "");
  return (
    <FormSection title="Fencing" note="Stops an unresponsive node so that a group never runs on both nodes.">
      {rows.fields.map((row, index) => (
        <FenceDeviceFields key={row.id} index={index} onRemove={() => rows.remove(index)} />
      ))}
      <datalist id="fence-agents">
        {commonAgents.map((name) => (
          <option key={name} value={name} />
        ))}
      </datalist>
      {hasAgent.every(Boolean) && devices.length <= fallbacksField.length[1] ? (
        <div>
          <Button
            size="sm"
            variant="quiet"
            onClick={() => rows.append({ agent: "", all: "", first: "", second: "" })}
          >
            <Plus aria-hidden /> Add a fallback device
          </Button>
        </div>
      ) : null}
      <FormCheckbox<PairValues> name="hasWatchdog" label={watchdogField.title} help={watchdogField.help} />
      {hasWatchdog ? (
        <FormText<PairValues>
          name="watchdogDevice"
          label={watchdogDeviceField.title}
          mono
          help={`${watchdogDeviceField.help} Leave empty for ${defaultWatchdogDevice}.`}
          validate={(text) => validateField(watchdogDeviceField, text)}
        />
      ) : null}
      {hasWatchdog && witness === "" ? (
        <Notice role="warn" title="The plan will be refused">
          Watchdog fencing needs a witness. Choose one above.
        </Notice>
      ) : null}
      {hasWatchdog || hasAgent.includes(true) ? null : (
        <Notice role="warn" title="Without fencing, the pair is not protected">
          An unresponsive node could keep writing while its groups start on the other node, so shared disks
          are not allowed.
        </Notice>
      )}
    </FormSection>
  );
}

function FenceDeviceFields({ index, onRemove }: { index: number; onRemove: () => void }) {
  const { watch } = useFormContext<PairValues>();
  const [agent, first, second] = watch([`fenceDevices.${index}.agent`, "first", "second"]);
  const label = (text: string) => (index === 0 ? text : `${text} (fallback ${index})`);
  return (
    <>
      <FormText<PairValues>
        name={`fenceDevices.${index}.agent`}
        label={label(agentField.title)}
        mono
        list="fence-agents"
        help={index === 0 ? agentField.help : "Tried if the devices above have failed."}
        validate={(text) => validateField(agentField, text)}
      />
      {agent.trim() === "" ? null : (
        <>
          <FormTextarea<PairValues>
            name={`fenceDevices.${index}.all`}
            label={label("Parameters for both nodes")}
            help="One NAME=VALUE per line. Don't enter passwords here. Refer to a file on the nodes instead, for example with passwd_script."
            validate={validateParameters}
          />
          <FormTextarea<PairValues>
            name={`fenceDevices.${index}.first`}
            label={label(`Parameters for ${first || "the first node"}`)}
            help="For example, ip=192.0.2.1."
            validate={validateParameters}
          />
          <FormTextarea<PairValues>
            name={`fenceDevices.${index}.second`}
            label={label(`Parameters for ${second || "the second node"}`)}
            validate={validateParameters}
          />
        </>
      )}
      {index === 0 ? null : (
        <div>
          <Button size="sm" variant="quiet" onClick={onRemove}>
            <Trash2 aria-hidden /> Remove fallback {index}
          </Button>
        </div>
      )}
    </>
  );
}
