/**
 * Reads the data with which agents answer `mscs.*` commands: outside text like any other. Tolerant: unknown fields are dropped. Every
 * function gives a value or says what does not fit; nothing throws.
 */
import type { Field } from "@bulkhead/core/fleet";
import {
  adoptionAnswer,
  mscsAct,
  name,
  nodeFacts,
  prediction,
  rows,
  sentence,
  witnessFacts,
} from "@bulkhead/core/schema";
import * as z from "zod";
import type { Parsed } from "./parsed.ts";
import { readValue } from "./read.ts";

const reader =
  <T>(schema: z.ZodType<T>, what: string) =>
  (data: unknown): Parsed<T> =>
    readValue(data, schema, what);

const drift = z.object({
  lines: rows(z.object({ object: sentence, wanted: sentence.nullable(), found: sentence.nullable() })),
  foreign: rows(sentence),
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
      choices: rows(sentence).exactOptional(),
      range: z.tuple([z.number(), z.number()]).exactOptional(),
      pattern: z.object({ source: sentence, says: sentence }).exactOptional(),
    }),
  ),
});

/** Of `mscs.order`. */
export const readMscsAct = reader(mscsAct, "act");

/** Of `mscs.whatIf`. */
export const readPrediction = reader(prediction, "prediction");

/** Of `mscs.drift`. */
export const readDrift = reader(drift, "list of differences");

/** Of `mscs.adoption`. */
export const readAdoption = reader(adoptionAnswer, "adoption report");

/** Of `mscs.agents` without an agent. */
export const readInstalledAgents = reader(z.array(installedAgent).max(5_000), "list of agents");

/** Of `mscs.agents` with an agent. */
export const readAgentForm = reader<z.infer<typeof installedAgent> & { help: string; fields: Field[] }>(
  agentForm,
  "description of an agent",
);

/** Of `mscs.inspect` on a node of the pair. */
export const readNodeFacts = reader(nodeFacts, "inspection");

/** Of `mscs.inspect` on the witness. */
export const readWitnessFacts = reader(witnessFacts, "inspection");

/** The answer to `mscs.inspect` with `only: readiness`. */
export const readReadiness = reader(nodeFacts.shape.readiness.unwrap(), "readiness");
