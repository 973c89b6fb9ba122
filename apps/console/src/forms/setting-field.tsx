/** Renders any field of the fleet file schema as a form control, including its nested fields. */
import type { Field } from "@bulkhead/core/fleet";
import { Disclosure } from "@bulkhead/ui/disclosure.tsx";
import { useFormContext } from "react-hook-form";
import { hasOneItemPerLine } from "./field-text.ts";
import { FieldRow, FormCheckbox, FormSection, FormSelect, FormText, FormTextarea } from "./fields.tsx";
import { FieldSecrets } from "./secrets/field-secrets.tsx";
import { secretSlots } from "./secrets/secret-text.ts";
import { custom, presetsOf } from "./settings.ts";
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
  // The command of a probe or hook is a path, which cannot refer to a secret.
  const slot = field.kind === "path" ? undefined : secretSlots.find((each) => each === field.name);
  if (slot === undefined) return control;
  return (
    <FieldSecrets name={`${part}.${field.name}`} label={field.title} slot={slot}>
      {control}
    </FieldSecrets>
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
          placeholder={field.empty?.replaceAll("`", "")}
          list={field.name === "agent" ? "ocf-agents" : undefined}
        />
      );
  }
}
