/** The small schemas that both tiers use: names, addresses, interfaces, paths. */
import { type NameKind, nameProblem, nameRules, parseCidr, textPatterns } from "@bulkhead/core/fleet";
import * as z from "zod";

/** Names are keys, and appear in URLs, host names and CIB ids. */
export const names = {
  cluster: nameOf("cluster"),
  node: nameOf("node"),
  object: nameOf("object"),
  // A name that is no ID is a typing mistake in a new resource, so the error gives the rule for those.
  pacemakerId: nameOf("pacemakerId", "object"),
};

/** Validates with `nameProblem`. The pattern is only for editors, which read the JSON Schema. */
function nameOf(kind: NameKind, explainedAs = kind) {
  const { pattern, lengthMax } = nameRules[kind];
  return z
    .string()
    .superRefine((text, context) => {
      const problem = nameProblem(kind, text) && nameProblem(explainedAs, text);
      if (problem === null) return;
      context.addIssue({ code: "custom", message: problem.message, params: { fix: problem.fix } });
    })
    .meta({ pattern, maxLength: lengthMax });
}

export const cidr = z
  .string()
  .refine((text) => parseCidr(text) !== null, "write it as address/prefix, for example 10.77.0.100/24");

const interfaceHint =
  "write the name of a network interface, for example eth0, or omit interface to detect it automatically";

export const networkInterface = z.string(interfaceHint).regex(textPatterns.interface, interfaceHint);

export const hostName = z
  .string()
  .regex(
    /^(?=.{1,253}$)[a-zA-Z0-9]([a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?(\.[a-zA-Z0-9]([a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?)*$/,
    "write a host name, for example www.example.com",
  );

export const absolutePath = z
  .string()
  .regex(textPatterns.path, "write an absolute path without quotes")
  .max(1024);

/** Parameters of OCF and fence agents. Values are strings, but numbers and booleans may be written without quotes. */
export const parameters = z.record(
  z
    .string()
    .regex(
      /^[A-Za-z_][A-Za-z0-9_.-]{0,63}$/,
      "a parameter name can contain only letters, digits, dots, hyphens and underscores",
    ),
  z.union([z.string().max(4096), z.number(), z.boolean()], {
    error: "write a string, a number, true or false",
  }),
);
