/** Reads an operation's input from a query string or a JSON body. The procedure validates the values. */
import { closestNames, didYouMean, isRecord } from "@bulkhead/core/fleet";
import { TRPCError } from "@trpc/server";
import { refuseIfTooManyValues } from "../transformer.ts";
import { alternatives, type JsonSchema } from "./operations.ts";

export interface RawInput {
  query: URLSearchParams;
  /** Null for GET. */
  body: string | null;
}

export function readInput(schema: JsonSchema, { query, body }: RawInput): unknown {
  if (body !== null && query.size > 0) refuse("POST takes its input as a JSON body, not in the URL.");
  const input = body === null ? fromQuery(schema, query) : fromBody(body);
  refuseIfTooManyValues(input);
  refuseUnknownFields(input, alternatives(schema), "");
  return input;
}

function fromBody(body: string): object {
  let value: unknown;
  try {
    value = body === "" ? {} : JSON.parse(body);
  } catch (error) {
    // The rest of the parser's message quotes the body, which may contain a secret.
    const [position = ""] = / at position \d+/.exec(String(error)) ?? [];
    refuse(`The body is not valid JSON${position}.`);
  }
  return isRecord(value) ? value : refuse("The body must be a JSON object.");
}

/** A list is written by repeating its parameter. */
function fromQuery(schema: JsonSchema, query: URLSearchParams): object {
  const fields = [...new Set(query.keys())].map((key): [string, unknown] => {
    const options = fieldSchemas(alternatives(schema), key);
    const texts = query.getAll(key);
    const items = itemSchemas(options);
    if (items.length > 0) return [key, texts.map((text) => fromText(text, items))];
    if (texts.length > 1) refuse(`The parameter ${key.slice(0, 100)} is given more than once.`);
    return [key, fromText(texts[0] ?? "", options)];
  });
  return Object.fromEntries(fields);
}

function fromText(text: string, options: readonly JsonSchema[]): unknown {
  const allows = (type: string): boolean =>
    options.some((option) => [option.type].flat().includes(type as never));
  if ((allows("integer") || allows("number")) && /^-?\d+(\.\d+)?$/.test(text)) return Number(text);
  if (allows("boolean") && (text === "true" || text === "false")) return text === "true";
  return text;
}

/** Most procedures ignore unknown fields, but a command with a misspelled `host` would then go to every host. */
function refuseUnknownFields(value: unknown, options: readonly JsonSchema[], path: string): void {
  if (Array.isArray(value) && options.length > 0)
    for (const [index, item] of value.entries())
      refuseUnknownFields(item, itemSchemas(options), `${path}${index}.`);
  const objects = options.filter(({ type }) => type === "object");
  if (!isRecord(value) || objects.length === 0) return;
  for (const [key, field] of Object.entries(value)) {
    const schemas = fieldSchemas(objects, key);
    if (schemas.length === 0) {
      const known = [...new Set(objects.flatMap(({ properties = {} }) => Object.keys(properties)))];
      const hint = didYouMean(closestNames(known, key)) ?? `Valid fields: ${known.join(", ") || "none"}.`;
      refuse(`Unknown field ${path}${key.slice(0, 100)}. ${hint}`);
    }
    refuseUnknownFields(field, schemas, `${path}${key}.`);
  }
}

function fieldSchemas(objects: readonly JsonSchema[], key: string): JsonSchema[] {
  return objects.flatMap(({ properties = {}, additionalProperties }) =>
    alternatives(Object.hasOwn(properties, key) ? properties[key] : additionalProperties),
  );
}

function itemSchemas(options: readonly JsonSchema[]): JsonSchema[] {
  return options.flatMap(({ items }) => (Array.isArray(items) ? [] : alternatives(items)));
}

function refuse(message: string): never {
  throw new TRPCError({ code: "BAD_REQUEST", message });
}
