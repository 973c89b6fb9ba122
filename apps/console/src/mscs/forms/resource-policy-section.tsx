/** The resource form's sections for restart policy, timeouts and health checks. */
import { onlyFields } from "@bulkhead/core/fleet";
import { type ResourceTypeName, resourceFields, resourceType, restartFields } from "@bulkhead/core/mscs";
import { useFormContext } from "react-hook-form";
import { FieldRow, FormSection } from "../../forms/fields.tsx";
import { SettingField, SettingFields } from "../../forms/setting-field.tsx";
import { timingFields } from "./resource-values.ts";

export function ResourcePolicySection({ type }: { type: ResourceTypeName }) {
  const { watch } = useFormContext();
  const typeDefaults = new Map(Object.entries(resourceType(type).defaults));
  const [action, ...limits] = restartFields;
  return (
    <>
      <FormSection title="Restart policy">
        <SettingField field={action} part="failure.restart" />
        {watch("failure.restart.action") === "none" ? null : (
          <FieldRow>
            <SettingFields fields={limits} part="failure.restart" />
          </FieldRow>
        )}
        <SettingFields fields={onlyFields(resourceFields, "retryAfterS")} part="failure" />
      </FormSection>
      <FormSection title="Timeouts and checks">
        <FieldRow>
          {timingFields(type).map((field) => {
            const help = `${field.help} Default: ${typeDefaults.get(field.name) ?? "none"}.`;
            return <SettingField key={`${type} ${field.name}`} field={{ ...field, help }} part="times" />;
          })}
        </FieldRow>
      </FormSection>
    </>
  );
}
