/**
 * Parses the data in agents' responses to `mscs.*` commands, which is untrusted input. Unknown fields are dropped,
 * and over-long ones are shortened. Every function returns a value or an error message, and never throws.
 */
import type { Field } from "@bulkhead/core/fleet";
import {
  adoptionAnswer,
  longValue,
  name,
  nodeFacts,
  pairOperationSchema,
  prediction,
  rows,
  sentence,
  witnessFacts,
} from "@bulkhead/core/schema";
import * as z from "zod";
import type { Parsed } from "./parsed.ts";
import { readValue } from "./read.ts";
import { shortenToSchema } from "./shorten.ts";

const reader =
  <T>(schema: z.ZodType<T>, what: string) =>
  (data: unknown): Parsed<T> => {
    shortenToSchema(data, schema);
    return readValue(data, schema, what);
  };

const drift = z.object({
  lines: rows(z.object({ object: longValue, wanted: sentence.nullable(), found: sentence.nullable() })),
  foreign: rows(longValue),
});

const installedAgent = z.object({ agent: name, title: sentence });

const scalar = z.union([z.string(), z.number(), z.boolean()]);

const agentForm = installedAgent.extend({
  help: z.string().max(65_536),
  fields: rows(
    z.object({
      name,
      title: sentence,
      help: z.string().max(65_536),
      kind: z.enum([
        "text",
        "path",
        "cidr",
        "interface",
        "hostName",
        "port",
        "number",
        "flag",
        "choice",
        "resource",
        "parameters",
      ]),
      fallback: scalar.nullable(),
      isRequired: z.boolean(),
      choices: rows(longValue).exactOptional(),
      range: z.tuple([z.number(), z.number()]).exactOptional(),
      pattern: z.object({ source: longValue, says: sentence }).exactOptional(),
    }),
  ),
});

/** Parses the response to `mscs.order`. */
export const readPairOperation = reader(pairOperationSchema, "operation");

/** Parses the response to `mscs.whatIf`. */
export const readPrediction = reader(prediction, "prediction");

/** Parses the response to `mscs.drift`. */
export const readDrift = reader(drift, "list of differences");

/** Parses the response to `mscs.adoption`. */
export const readAdoption = reader(adoptionAnswer, "adoption report");

/** Parses the response to `mscs.agents` without an `agent` argument. */
export const readInstalledAgents = reader(z.array(installedAgent).max(5_000), "list of agents");

/** Parses the response to `mscs.agents` with an `agent` argument. */
export const readAgentForm = reader<z.infer<typeof installedAgent> & { help: string; fields: Field[] }>(
  agentForm,
  "resource agent description",
);

/** Parses a pair node's response to `mscs.inspect`. */
export const readNodeFacts = reader(nodeFacts, "inspection");

/** Parses a witness's response to `mscs.inspect`. */
export const readWitnessFacts = reader(witnessFacts, "inspection");

/** Parses the response to `mscs.inspect` with `only: readiness`. */
export const readReadiness = reader(nodeFacts.shape.readiness.unwrap(), "readiness");
