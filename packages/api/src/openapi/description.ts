/** Generates the OpenAPI 3.1 description of the JSON API with oRPC's generator. */
import { may, roleIds } from "@bulkhead/core/people";
import { type AnySchema, oc, type } from "@orpc/contract";
import {
  type JsonSchema as Converted,
  type OpenAPIDocument,
  OpenAPIGenerator,
  type OpenAPIV3_2,
  openapi,
} from "@orpc/openapi";
import { alternatives, type JsonSchema, jsonPrefix, type Operation, operations } from "../json/operations.ts";
import { readRouterTypes } from "./router-types.ts";

const errors = {
  400: "The input is malformed, or has an unknown field or an invalid value.",
  401: "The token is missing, revoked or expired.",
  403: "The role doesn't allow it.",
  404: "An object that the input names doesn't exist.",
  409: "It conflicts with the current state, or needs confirmation.",
  422: "The input was refused, regardless of the current state.",
  default: "Another error. After 503, try again later.",
};

export async function describeApi(version: string): Promise<OpenAPIDocument<"3.1.1">> {
  const { procedures, error, components } = readRouterTypes(operations);
  // The generator takes validators, and asks a converter for their JSON Schema.
  const schemas = new Map<AnySchema | undefined, unknown>();
  const validator = (schema: JsonSchema): AnySchema => {
    const key = type();
    schemas.set(key, schema);
    return key;
  };
  const generator = new OpenAPIGenerator({
    converters: [
      { condition: (key) => schemas.has(key), convert: (key) => [schemas.get(key) as Converted, false] },
    ],
  });
  const errorRefs = Object.keys(errors).map((status) => [
    status,
    { $ref: `#/components/responses/Error-${status}` },
  ]);
  const contract = procedures.map(({ operation, comment, result }) => {
    const meta = openapi({
      method: methodOf(operation),
      path: operation.path as `/${string}`,
      summary: operation.name,
      description: [comment, accessText(operation)].filter(Boolean).join("\n\n"),
      tags: operation.name.split(".", 1),
      spec: (spec) => ({
        ...spec,
        ...(operation.access === "public" && { security: [] }),
        // With `allowReserved`, a client would not escape the plus sign in an email address.
        ...(spec.parameters && {
          parameters: spec.parameters.map((each) => ({
            ...each,
            allowReserved: false,
            allowEmptyValue: false,
          })),
        }),
        responses: { ...spec.responses, ...(Object.fromEntries(errorRefs) as object) },
      }),
    });
    const route = oc.meta(meta).output(validator(result));
    const input = operation.inputSchema();
    const isEmpty = input.properties !== undefined && Object.keys(input.properties).length === 0;
    return [operation.name, isEmpty ? route : route.input(validator(input))] as const;
  });
  const content = { "application/json": { schema: error } };
  const responses = Object.entries(errors).map(
    ([status, description]) => [`Error-${status}`, { description, content }] as const,
  );
  const base = {
    info: {
      title: "Bulkhead",
      version,
      description:
        "Times are epoch milliseconds. Later versions may add fields and enum values to responses.",
    },
    servers: [{ url: jsonPrefix }],
    security: [{ token: [] }],
    components: {
      securitySchemes: { token: { type: "http", scheme: "bearer", description: "An API token." } },
      responses: Object.fromEntries(responses),
      schemas: components,
    } as OpenAPIV3_2.ComponentsObject,
  };
  return await generator.generate(Object.fromEntries(contract), { version: "3.1.1", base });
}

/** Client generators disagree on how to put nested input in a URL, so such a query is described with POST. */
function methodOf({ type, inputSchema }: Operation): "GET" | "POST" {
  const isNested = (schema: JsonSchema | boolean | undefined): boolean =>
    alternatives(schema).some(({ type, items }) => type === "object" || [items].flat().some(isNested));
  const { properties } = inputSchema();
  return type === "query" && properties && !Object.values(properties).some(isNested) ? "GET" : "POST";
}

function accessText({ access }: Operation): string {
  if (access === "public") return "Needs no token.";
  return `Roles: ${roleIds.filter((role) => may(role, access)).join(", ")}.`;
}
