/** Expresses every part of the public interface as JSON Schema, so that one comparison covers them all. */
import type { Parameter } from "./commands.ts";
import type { ApiOperation, PublicInterface } from "./describe.ts";
import type { Schema } from "./schema.ts";

/** An entry with an empty schema only has to exist. */
export interface Contract {
  /** What users write or send. */
  inputs: Record<string, Schema>;
  /** What users read. */
  outputs: Record<string, Schema>;
  /** The targets of references. */
  types: Record<string, Schema>;
}

export function contractOf({ openapi, fleet, commands, problems, metrics }: PublicInterface): Contract {
  const inputs: Contract["inputs"] = { "fleet file": fleet };
  const outputs: Contract["outputs"] = {};
  for (const [path, methods] of Object.entries(openapi.paths))
    for (const [method, operation] of Object.entries(methods)) {
      for (const { url } of openapi.servers) inputs[`${method.toUpperCase()} ${url}${path}`] = {};
      inputs[`input of ${operation.operationId}`] = inputOf(operation);
      outputs[`result of ${operation.operationId}`] =
        operation.responses[200]?.content?.["application/json"].schema ?? {};
    }
  for (const [name, { content }] of Object.entries(openapi.components.responses))
    outputs[name] = content?.["application/json"].schema ?? {};
  for (const [path, { parameters }] of Object.entries(commands)) {
    const fields = Object.entries(parameters).map(([name, parameter]) => ({
      name,
      required: parameter.isRequired ?? false,
      schema: parameterSchema(parameter),
    }));
    for (const spelling of spellings(path, commands)) inputs[spelling] = objectOf(fields);
  }
  for (const code of problems) outputs[`problem ${code}`] = {};
  for (const [name, { type, labels }] of Object.entries(metrics))
    outputs[`${type} ${name}`] = objectOf(
      labels.map((label) => ({ name: label, required: false, schema: {} })),
    );
  return withoutHelp({ inputs, outputs, types: openapi.components.schemas });
}

const inputOf = ({ requestBody, parameters = [] }: ApiOperation): Schema =>
  requestBody?.content?.["application/json"].schema ?? objectOf(parameters);

function objectOf(fields: { name: string; required: boolean; schema: Schema }[]): Schema {
  const required = fields.filter((field) => field.required).map(({ name }) => name);
  const properties = Object.fromEntries(fields.map(({ name, schema }) => [name, schema]));
  return { type: "object", properties, ...(required.length > 0 && { required }) };
}

/** A flag without a value is a boolean. */
function parameterSchema({ takes, choices, default: fallback }: Parameter): Schema {
  const value = { type: "string", ...(choices && { enum: choices }) };
  const schemas = {
    nothing: { type: "boolean" },
    value,
    "optional value": { anyOf: [value, { type: "boolean" }] },
    values: { anyOf: [value, { type: "array" }] },
  };
  return { ...schemas[takes], default: typeof fallback === "number" ? String(fallback) : fallback };
}

/** Every way to type a command, with its own aliases and those of its parents. */
function spellings(path: string, commands: PublicInterface["commands"]): string[] {
  const at = path.lastIndexOf(" ");
  if (at < 0) return [path];
  const names = [path.slice(at + 1), ...(commands[path]?.aliases ?? [])];
  return spellings(path.slice(0, at), commands).flatMap((parent) => names.map((name) => `${parent} ${name}`));
}

/** A field that is named `title` or `description` stays, because its value is a schema. */
function withoutHelp(contract: Contract): Contract {
  const text = JSON.stringify(contract, (key, value: unknown) =>
    (key === "title" || key === "description") && typeof value === "string" ? undefined : value,
  );
  return JSON.parse(text) as Contract;
}
