/** The generic form: one field of the fleet file's schema, with the fields nested in it. */
import type { Field } from "@bulkhead/core/fleet";
import { judgeField } from "./field-checks.ts";
import { FieldRow, FormCheck, FormLines, FormPart, FormSelect, FormText } from "./fields.tsx";

interface SettingFieldProps {
  field: Field;
  /** Which settings of the form it is in. */
  part?: string;
  /** The other resources of the group. */
  others?: readonly { name: string }[];
}

export function SettingField({ field, part = "settings", others = [] }: SettingFieldProps) {
  const name = `${part}.${field.name}`;
  const judge = (text: string) => judgeField(field, text);
  const title = field.unit === undefined ? field.title : `${field.title}, ${field.unit}`;
  const label = field.isRequired || field.fallback !== null ? title : `${title} (optional)`;
  switch (field.kind) {
    case "object":
      return (
        <FormPart title={field.title} note={field.help}>
          <FieldRow>
            {field.fields?.map((member) => (
              <SettingField key={member.name} field={member} part={name} others={others} />
            ))}
          </FieldRow>
        </FormPart>
      );
    case "flag":
      return <FormCheck name={name} label={field.title} help={field.help} />;
    case "choice":
      return (
        <FormSelect
          name={name}
          label={field.title}
          help={field.help}
          options={(field.choices ?? []).map((value) => ({ value, text: value }))}
        />
      );
    case "resource":
      return (
        <FormSelect
          name={name}
          label={field.title}
          help={field.help}
          judge={judge}
          options={[
            { value: "", text: "choose" },
            ...others.map((other) => ({ value: other.name, text: other.name })),
          ]}
        />
      );
    case "parameters":
      return (
        <FormLines name={name} label={label} help={`${field.help} NAME=VALUE on each line.`} judge={judge} />
      );
    default:
      return (
        <FormText
          name={name}
          label={label}
          help={field.defaultText ? `${field.help} Default: ${field.defaultText}.` : field.help}
          mono
          inputMode={field.kind === "number" || field.kind === "port" ? "numeric" : undefined}
          judge={judge}
          placeholder={field.kind === "interface" ? "found by its subnet" : undefined}
          list={field.name === "agent" ? "ocf-agents" : undefined}
        />
      );
  }
}
