/** Renders any field of the fleet file schema as a form control, including its nested fields. */
import type { Field } from "@bulkhead/core/fleet";
import { secretReference } from "@bulkhead/core/secrets";
import { Disclosure } from "@bulkhead/ui/disclosure.tsx";
import { useState } from "react";
import { useFormContext } from "react-hook-form";
import { hasOneItemPerLine, isServerSettings } from "./field-text.ts";
import { FieldRow, FormCheckbox, FormSection, FormSelect, FormText, FormTextarea } from "./fields.tsx";
import { FieldSecrets } from "./secrets/field-secrets.tsx";
import { isSecretOnly, secretSlotOf } from "./secrets/secret-text.ts";
import {
  custom,
  isOptionalObject,
  presetsOf,
  type Settings,
  toFileValues,
  toFormValues,
} from "./settings.ts";
import { validateField } from "./validators.ts";

interface Place {
  /** The path of the form values that contain the field. */
  part?: string;
  /** The other resources in the group. */
  others?: readonly { name: string }[];
}

export function SettingFields({ fields, ...place }: Place & { fields: readonly Field[] }) {
  return fields.map((field) => <SettingField key={field.name} field={field} {...place} />);
}

/** Settings that most users leave at their defaults, in a collapsed section. */
export function MoreSettings({ title, ...props }: Place & { title: string; fields: readonly Field[] }) {
  if (props.fields.length === 0) return null;
  return (
    <Disclosure summary={title}>
      <div className="grid gap-4">
        <SettingFields {...props} />
      </div>
    </Disclosure>
  );
}

export function SettingField({ field, part = "settings", others = [] }: Place & { field: Field }) {
  const control = <Control field={field} part={part} others={others} />;
  const slot = secretSlotOf(field);
  if (slot === undefined) return control;
  const parameter = slot === "value" ? { parameter: field.name } : {};
  return (
    <FieldSecrets name={`${part}.${field.name}`} label={field.title} slot={slot} {...parameter}>
      {control}
    </FieldSecrets>
  );
}

/** Its members are shown, and required, only while the box is checked. */
function OptionalObject({ field, name, help }: { field: Field; name: string; help: string }) {
  const { fields = [] } = field;
  const { getValues, setValue, clearErrors } = useFormContext();
  const current = (): Settings => structuredClone(getValues(name) as Settings);
  /** What to show when the box is checked again. Null while it is checked. */
  const [hidden, setHidden] = useState<Settings | null>(() =>
    Object.values(toFileValues(fields, current())).some((value) => value !== undefined) ? null : current(),
  );
  const toggle = (): void => {
    setHidden(hidden ? null : current());
    setValue(name, hidden ?? toFormValues(fields, {}));
    clearErrors(name);
  };
  return (
    <div className="grid gap-4">
      <div className="grid gap-1">
        <label className="flex items-center gap-2 text-dense font-medium">
          <input type="checkbox" checked={!hidden} onChange={toggle} className="size-4 accent-ink" />
          {field.title}
        </label>
        <p className="text-dense text-muted">{help}</p>
      </div>
      {hidden ? null : (
        <fieldset aria-label={field.title} className="min-w-0 border-l-2 border-line-strong pl-4">
          <FieldRow>
            <SettingFields fields={fields} part={name} />
          </FieldRow>
        </fieldset>
      )}
    </div>
  );
}

function Control({ field, part, others = [] }: Place & { field: Field }) {
  const { watch } = useFormContext();
  const name = `${part}.${field.name}`;
  const validate = (text: string) => validateField(field, text);
  const title = field.unit === undefined ? field.title : `${field.title}, ${field.unit}`;
  const label = field.isRequired || field.fallback !== null ? title : `${title} (optional)`;
  const help = field.help.replaceAll("`", "");
  const optionsOf = (values: readonly string[]) => values.map((value) => ({ value, text: value }));
  const presets = presetsOf(field);
  if (presets)
    return (
      <>
        <FormSelect
          name={`${name}.choice`}
          label={title}
          help={help}
          options={optionsOf([...presets.choices, custom])}
        />
        {watch(`${name}.choice`) === custom ? (
          <FieldRow>
            <SettingFields fields={presets.fields} part={name} />
          </FieldRow>
        ) : null}
      </>
    );
  if (hasOneItemPerLine(field))
    return <FormTextarea name={name} label={label} help={`${help} One per line.`} validate={validate} />;
  if (isServerSettings(field)) {
    const hint = `${help} One per line, as in postgresql.conf: max_connections = 200`;
    return <FormTextarea name={name} label={label} help={hint} validate={validate} rows={6} />;
  }
  if (isOptionalObject(field)) return <OptionalObject field={field} name={name} help={help} />;
  switch (field.kind) {
    case "object":
      return (
        <FormSection title={field.title} note={help}>
          <FieldRow>
            <SettingFields fields={field.fields ?? []} part={name} others={others} />
          </FieldRow>
        </FormSection>
      );
    case "flag":
      return <FormCheckbox name={name} label={field.title} help={help} />;
    case "choice":
      return (
        <FormSelect name={name} label={field.title} help={help} options={optionsOf(field.choices ?? [])} />
      );
    case "resource":
      return (
        <FormSelect
          name={name}
          label={field.title}
          help={help}
          validate={validate}
          options={[{ value: "", text: "choose" }, ...optionsOf(others.map((other) => other.name))]}
        />
      );
    case "parameters":
      return (
        <FormTextarea
          name={name}
          label={label}
          help={`${help} One NAME=VALUE per line.`}
          validate={validate}
        />
      );
    default:
      return (
        <FormText
          name={name}
          label={label}
          help={field.defaultText ? `${help} Default: ${field.defaultText}.` : help}
          mono
          inputMode={field.kind === "number" || field.kind === "port" ? "numeric" : undefined}
          validate={validate}
          placeholder={isSecretOnly(field) ? secretReference("NAME") : field.empty?.replaceAll("`", "")}
          list={field.name === "agent" ? "ocf-agents" : undefined}
        />
      );
  }
}
