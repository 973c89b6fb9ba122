/** The parts of a port rule's form: its ports, its probes and hooks, and each host's weight or priority. */

import type { PlainMap } from "@bulkhead/core/draft/plain-data";
import { type Field, inSentence, onlyFields, required } from "@bulkhead/core/fleet";
import { percent } from "@bulkhead/core/format";
import { hookFields, ruleFields } from "@bulkhead/core/wlbs";
import { Button } from "@bulkhead/ui/button.tsx";
import { Plus, Trash2 } from "lucide-react";
import type { ReactNode } from "react";
import { useFieldArray, useFormContext } from "react-hook-form";
import { FieldRow, FormSection, FormSelect, FormText } from "../../forms/fields.tsx";
import { MoreSettings, SettingFields } from "../../forms/setting-field.tsx";
import { type ValidationResult, validateField } from "../../forms/validators.ts";
import { hookEntry, probeEntry, probeKinds, type RuleValues, validateOverlap } from "./rule-values.ts";

const [ports, weights, priorities, probes, hooks] = onlyFields(
  ruleFields,
  "ports",
  "weights",
  "priorities",
  "probes",
  "hooks",
) as Field[] as [Field, Field, Field, Field, Field];

/** @param others The cluster's other rules. */
export function PortFields({ others }: { others: readonly [string, PlainMap][] }) {
  const { getValues } = useFormContext<RuleValues>();
  const validate = (text: string) => {
    const result = validateField(ports, text);
    return result === true ? validateOverlap(getValues("settings"), others) : result;
  };
  return (
    <FieldRow>
      <FormText
        name="settings.ports"
        label={ports.title}
        mono
        help="For example, 80, 443, 8080-8090."
        validate={validate}
      />
      <SettingFields fields={onlyFields(ruleFields, "protocol")} />
    </FieldRow>
  );
}

const isEssential = ({ isRequired, name }: Field) => isRequired || ["args", "user", "when"].includes(name);
const hasRoom = (field: Field, count: number) => count < (field.length?.[1] ?? 0);

export function ProbeSection() {
  const rows = useFieldArray<RuleValues, "probes">({ name: "probes" });
  const entries = useFormContext<RuleValues>().watch("probes");
  const isSingle = rows.fields.length === 1;
  return (
    <FormSection
      title={isSingle ? "Health probe" : "Health probes"}
      note={
        isSingle
          ? "A host whose probe fails gets no new clients."
          : "A host gets new clients only while all probes pass."
      }
    >
      {rows.fields.map(({ id }, index) =>
        isSingle ? (
          <ProbeFields key={id} index={index} mayBeNone />
        ) : (
          <ListEntry key={id} title={`Probe ${index + 1}`} onRemove={() => rows.remove(index)}>
            <ProbeFields index={index} mayBeNone={false} />
          </ListEntry>
        ),
      )}
      {entries[0]?.kind !== "none" && hasRoom(probes, entries.length) ? (
        <AddButton
          label="Add probe"
          onClick={() =>
            rows.append(probeEntry({ process: {} }), { focusName: `probes.${entries.length}.kind` })
          }
        />
      ) : null}
    </FormSection>
  );
}

function ProbeFields({ index, mayBeNone }: { index: number; mayBeNone: boolean }) {
  const chosen = useFormContext<RuleValues>().watch(`probes.${index}.kind`);
  const kind = probeKinds.find(({ name }) => name === chosen);
  const fields = (kind?.fields ?? []).filter(({ name }) => index === 0 || name !== "whenAllFail");
  const part = `probes.${index}.settings.${chosen}`;
  return (
    <>
      <FormSelect<RuleValues>
        name={`probes.${index}.kind`}
        label="Probe"
        help={kind?.help ?? "A host keeps its clients even if its server stops."}
        options={[
          ...probeKinds.map(({ name, title }) => ({ value: name, text: title })),
          ...(mayBeNone ? [{ value: "none", text: "none" }] : []),
        ]}
      />
      {kind ? <EntrySettings key={part} noun="probe" fields={fields} part={part} /> : null}
    </>
  );
}

export function HookSection() {
  const rows = useFieldArray<RuleValues, "hooks">({ name: "hooks" });
  const count = rows.fields.length;
  return (
    <FormSection title={hooks.title} note={hooks.help}>
      {rows.fields.map(({ id }, index) => (
        <ListEntry key={id} title={`Hook ${index + 1}`} onRemove={() => rows.remove(index)}>
          <EntrySettings noun="hook" fields={hookFields} part={`hooks.${index}.settings`} />
        </ListEntry>
      ))}
      {hasRoom(hooks, count) ? (
        <AddButton
          label="Add hook"
          onClick={() => rows.append(hookEntry({}), { focusName: `hooks.${count}.settings.when` })}
        />
      ) : null}
    </FormSection>
  );
}

function EntrySettings({ noun, fields, part }: { noun: string; fields: readonly Field[]; part: string }) {
  return (
    <div className="grid gap-4">
      <SettingFields fields={fields.filter(isEssential)} part={part} />
      <MoreSettings
        title={`More ${noun} settings`}
        fields={fields.filter((field) => !isEssential(field))}
        part={part}
      />
    </div>
  );
}

function ListEntry({ title, onRemove, children }: { title: string; onRemove(): void; children: ReactNode }) {
  return (
    <fieldset aria-label={title} className="grid min-w-0 gap-4 rounded-md border p-3">
      <div className="flex items-center justify-between">
        <h3 className="text-dense font-semibold">{title}</h3>
        <Button size="sm" aria-label={`Remove ${inSentence(title)}`} onClick={onRemove}>
          <Trash2 aria-hidden /> Remove
        </Button>
      </div>
      {children}
    </fieldset>
  );
}

function AddButton({ label, onClick }: { label: string; onClick(): void }) {
  return (
    <Button size="sm" className="justify-self-start" onClick={onClick}>
      <Plus aria-hidden /> {label}
    </Button>
  );
}

/** Shows weights or priorities, depending on the rule's mode. */
export function LoadSection({ hosts, note }: { hosts: readonly string[]; note?: string | undefined }) {
  const { watch, getValues } = useFormContext<RuleValues>();
  const mode = watch("settings.mode");
  const isSingle = mode === "single";
  const name = isSingle ? "priorities" : "weights";
  const numbers = watch(name).map((text) => Math.max(0, Number(text) || 0));
  if (mode === "disabled") return null;
  const field = isSingle ? priorities : weights;
  const title = isSingle ? "Priority" : "Weight";
  const total = numbers.reduce((sum, each) => sum + each, 0);
  const validate = (text: string, at: number): ValidationResult => {
    const result = validateField({ kind: "number", ...field.item, name, title, help: "", ...required }, text);
    if (result !== true) return result;
    const all = getValues(name).map(Number);
    if (!isSingle)
      return at > 0 || all.some((weight) => weight > 0) || "Give at least one host a weight above 0.";
    const first = all.indexOf(Number(text));
    return first === at || `${hosts[first]} has the same priority.`;
  };
  return (
    <FormSection title={field.title} note={note ?? field.help}>
      <div className="grid grid-cols-2 items-start gap-4 sm:grid-cols-3">
        {hosts.map((host, i) => (
          <FormText<RuleValues>
            key={`${name} ${host}`}
            name={`${name}.${i}`}
            label={`${title} of ${host}`}
            mono
            inputMode="numeric"
            help={isSingle || total === 0 ? null : `${percent(numbers[i] ?? 0, total)} of clients`}
            validate={(text) => validate(text, i)}
          />
        ))}
      </div>
    </FormSection>
  );
}
