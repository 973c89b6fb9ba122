/** Renders a resource agent's parameters as fields, using metadata fetched from the nodes. */

import { type Field, getOwn } from "@bulkhead/core/fleet";
import { isSecretName } from "@bulkhead/core/secrets";
import { TextField } from "@bulkhead/ui/field.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import { skipToken, useQuery } from "@tanstack/react-query";
import { useFormContext } from "react-hook-form";
import { toApiError } from "../../api/errors.ts";
import { useTRPC } from "../../api/trpc.ts";
import { parametersText, parseParameters, toFieldText } from "../../forms/field-text.ts";
import { UseSecretButton } from "../../forms/secrets/field-secrets.tsx";
import { validateField } from "../../forms/validators.ts";
import type { ResourceValues } from "./resource-values.ts";

const agentPattern = /^[A-Za-z0-9_-]+(:[A-Za-z0-9_.@-]+){1,2}$/;

export function OcfParameters({ cluster }: { cluster: string }) {
  const trpc = useTRPC();
  const { watch } = useFormContext<ResourceValues>();
  const agent = toFieldText(watch("settings.agent"));
  const agents = useQuery(trpc.mscs.agents.queryOptions({ cluster }, { staleTime: 60_000 }));
  const isNamed = agentPattern.test(agent);
  const known = agents.data?.some((each) => each.agent === agent);
  const form = useQuery(
    trpc.mscs.agentForm.queryOptions(isNamed && known !== false ? { cluster, agent } : skipToken, {
      staleTime: 60_000,
    }),
  );
  return (
    <div className="grid gap-4">
      <datalist id="ocf-agents">
        {agents.data?.map((each) => (
          <option key={each.agent} value={each.agent}>
            {each.title}
          </option>
        ))}
      </datalist>
      {agents.error ? (
        <Notice role="unknown" title="Could not list the installed agents">
          {toApiError(agents.error).message} Enter the agent and its parameters manually.
        </Notice>
      ) : null}
      {isNamed && known === false ? (
        <p className="text-dense text-bad">
          {agent} is not installed on both nodes. A plan that uses it will be refused.
        </p>
      ) : null}
      {form.isFetching ? <State role="active" word="Loading agent parameters" /> : null}
      {form.data ? (
        <fieldset className="grid gap-4 border-l-2 border-line-strong pl-4">
          <legend className="text-dense font-medium">{form.data.title}</legend>
          <p className="text-dense text-muted">{form.data.help}</p>
          {form.data.fields.map((field) => (
            <Parameter key={field.name} field={field} />
          ))}
        </fieldset>
      ) : null}
    </div>
  );
}

/** Edits one line of the parameters text field, so the two always stay in sync. */
function Parameter({ field }: { field: Field }) {
  const { watch, setValue } = useFormContext<ResourceValues>();
  const parameters = parseParameters(toFieldText(watch("settings.parameters")));
  const text = getOwn(parameters, field.name) ?? "";
  const verdict = text === "" ? true : validateField(field, text);
  const change = (value: string) => {
    const { [field.name]: _old, ...others } = parameters;
    const next = value === "" ? others : { ...others, [field.name]: value };
    setValue("settings.parameters", parametersText(next), { shouldDirty: true });
  };
  const input = (
    <TextField
      label={field.isRequired ? field.title : `${field.title} (optional)`}
      help={field.help}
      mono
      value={text}
      placeholder={toFieldText(field.fallback)}
      error={verdict === true ? null : verdict}
      onChange={(event) => change(event.target.value)}
    />
  );
  if (!isSecretName(field.name)) return input;
  return (
    <div className="grid gap-1">
      {input}
      <UseSecretButton
        name="settings.parameters"
        label={field.title}
        slot="parameters"
        parameter={field.name}
      />
    </div>
  );
}
