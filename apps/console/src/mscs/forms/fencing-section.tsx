/** The fencing section of the pair form: the fence devices in the order in which they are tried, and the watchdog. */
import { fencingFields } from "@bulkhead/core/mscs";
import { Button } from "@bulkhead/ui/button.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { Plus, Trash2 } from "lucide-react";
import { useFieldArray, useFormContext } from "react-hook-form";
import { FormSection, FormText, FormTextarea } from "../../forms/fields.tsx";
import type { Machine } from "../../forms/machines.ts";
import { validateField, validateParameters } from "../../forms/validators.ts";
import type { PairValues } from "./pair-values.ts";
import { WatchdogFields } from "./watchdog-fields.tsx";

const [agentField, , , fallbacksField] = fencingFields;

const commonAgents = [
  "fence_ipmilan",
  "fence_redfish",
  "fence_virsh",
  "fence_vmware_rest",
  "fence_aws",
  "fence_gce",
  "fence_apc_snmp",
];

export function FencingSection({ nodes, isNew }: { nodes: readonly Machine[]; isNew: boolean }) {
  const { control, watch } = useFormContext<PairValues>();
  const rows = useFieldArray({ control, name: "fenceDevices" });
  const [devices, hasWatchdog] = watch(["fenceDevices", "hasWatchdog"]);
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
      <WatchdogFields nodes={nodes} isNew={isNew} />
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
