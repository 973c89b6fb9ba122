/** What happens when a resource fails, and how often it is looked at. */
import { type ResourceTypeName, resourceType, restartFields } from "@bulkhead/core/mscs";
import { useFormContext } from "react-hook-form";
import { judgeNumber } from "./field-checks.ts";
import { FieldRow, FormPart, FormText } from "./fields.tsx";
import { type ResourceValues, timesOf } from "./resource-values.ts";
import { SettingField } from "./setting-field.tsx";

export function ResourcePolicyPart({ type }: { type: ResourceTypeName }) {
  const { watch } = useFormContext<ResourceValues>();
  const usual = new Map(Object.entries(resourceType(type).defaults));
  const [action, ...limits] = restartFields;
  return (
    <>
      <FormPart title="When it fails">
        <SettingField field={action} part="restart" />
        {watch("restart.action") === "none" ? null : (
          <FieldRow>
            {limits.map((field) => (
              <SettingField key={field.name} field={field} part="restart" />
            ))}
          </FieldRow>
        )}
        <FormText<ResourceValues>
          name="retryAfterS"
          label="Retry after failure, s"
          help="Wait this long before the next attempt after it has failed on both nodes, or write never. Default: 3600."
          judge={(text) => (text.trim() === "never" ? true : judgeNumber(text, [1, 10_000_000]))}
        />
      </FormPart>
      <FormPart title="Timeouts and checks">
        <FieldRow>
          {timesOf(type).map((field) => {
            const help = `${field.help} Default: ${usual.get(field.name) ?? "none"}.`;
            return <SettingField key={`${type} ${field.name}`} field={{ ...field, help }} part="times" />;
          })}
        </FieldRow>
      </FormPart>
    </>
  );
}
