/** The small schemas that both tiers use: names, addresses, interfaces, paths. */
import { type NameKind, nameProblem, nameRules, parseCidr } from "@bulkhead/core/fleet";
import * as z from "zod";

/** Names are keys, and appear in URLs, host names and CIB ids. */
export const names = { cluster: nameOf("cluster"), node: nameOf("node"), object: nameOf("object") };

/** Held against the one rule for names; the pattern is for editors, which read the JSON Schema. */
function nameOf(kind: NameKind) {
  const { pattern, lengthMax } = nameRules[kind];
  return z
    .string()
    .superRefine((text, context) => {
      const problem = nameProblem(kind, text);
      if (problem === null) return;
      context.addIssue({ code: "custom", message: problem.message, params: { cure: problem.cure } });
    })
    .meta({ pattern, maxLength: lengthMax });
}

export const cidr = z
  .string()
  .refine((text) => parseCidr(text) !== null, "write it as address/prefix, for example 10.77.0.100/24");

const cardForm =
  "write the name of a network card, for example eth0, or leave interface out: it is then found";

/** Linux limits interface names to 15 characters (IFNAMSIZ). */
export const networkInterface = z.string(cardForm).regex(/^[a-zA-Z0-9_.@-]{1,15}$/, cardForm);

export const hostName = z
  .string()
  .regex(
    /^(?=.{1,253}$)[a-zA-Z0-9]([a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?(\.[a-zA-Z0-9]([a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?)*$/,
    "write a host name, for example www.example.com",
  );

export const absolutePath = z
  .string()
  .regex(/^\/[^\0\n"'`$\\]*$/, "write an absolute path without quotes")
  .max(1024);

/** Parameters of agents: names as OCF and fence agents have them. Values are texts; numbers and flags may be written bare. */
export const parameters = z.record(
  z
    .string()
    .regex(
      /^[A-Za-z_][A-Za-z0-9_.-]{0,63}$/,
      "a parameter's name has letters, digits, dots, dashes and underscores",
    ),
  z.union([z.string().max(4096), z.number(), z.boolean()], {
    error: "write a text, a number, true or false",
  }),
);
