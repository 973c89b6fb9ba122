/** The fencing section of the pair form: the fence devices in the order in which they are tried, and the watchdog. */

import type { Machine } from "@bulkhead/core/draft/machines";
import { attemptParameter, fenceDeviceId, fencingFields } from "@bulkhead/core/mscs";
import { isFencePassword, referencesIn } from "@bulkhead/core/secrets";
import { Button } from "@bulkhead/ui/button.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { Plus, Trash2 } from "lucide-react";
import { useFieldArray, useFormContext } from "react-hook-form";
import { parseParameters } from "../../forms/field-text.ts";
import { FormSection, FormText, FormTextarea } from "../../forms/fields.tsx";
import { FieldSecrets } from "../../forms/secrets/field-secrets.tsx";
import { type ValidationResult, validateField, validateParameters } from "../../forms/validators.ts";
import type { PairValues } from "./pair-values.ts";
import { WatchdogFields } from "./watchdog-fields.tsx";

const [agentField, , , fallbacksField] = fencingFields;

const limitHelp = ` With ${attemptParameter}=10s, a dead device hands over to the next level sooner.`;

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
        <Notice role="warn" title="Without fencing, only replicated PostgreSQL is protected">
          An unresponsive node could keep writing while its groups start on the other node, so shared disks
          are not allowed.
        </Notice>
      )}
    </FormSection>
  );
}

function FenceDeviceFields({ index, onRemove }: { index: number; onRemove: () => void }) {
  const { watch } = useFormContext<PairValues>();
  const [agent, name, first, second] = watch([`fenceDevices.${index}.agent`, "name", "first", "second"]);
  const isFollowed = watch("hasWatchdog") || index < watch("fenceDevices").length - 1;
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
          <FenceParameters
            name={`fenceDevices.${index}.all`}
            label={label("Parameters for both nodes")}
            help={`One NAME=VALUE per line. For a password, use a secret.${isFollowed ? limitHelp : ""}`}
            stem={fenceDeviceId(name, index)}
          />
          <FenceParameters
            name={`fenceDevices.${index}.first`}
            label={label(`Parameters for ${first || "the first node"}`)}
            help="For example, ip=192.0.2.1."
            stem={fenceDeviceId(first, index)}
          />
          <FenceParameters
            name={`fenceDevices.${index}.second`}
            label={label(`Parameters for ${second || "the second node"}`)}
            stem={fenceDeviceId(second, index)}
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

function FenceParameters({ stem, ...field }: { name: string; label: string; help?: string; stem: string }) {
  return (
    <FieldSecrets name={field.name} label={field.label} slot="parameters" stem={stem}>
      <FormTextarea {...field} validate={validateFenceParameters} />
    </FieldSecrets>
  );
}

/** The plan would refuse a password too, but the draft would have stored it by then. */
function validateFenceParameters(text: string): ValidationResult {
  const result = validateParameters(text);
  if (result !== true) return result;
  const [name] =
    Object.entries(parseParameters(text)).find(
      ([key, value]) => isFencePassword(key) && referencesIn(value).length === 0,
    ) ?? [];
  return name === undefined || `The fleet file cannot contain ${name}. Use a secret for it.`;
}
