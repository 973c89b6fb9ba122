/** The small schemas that both tiers use: names, addresses, interfaces, paths. */
import { type NameKind, nameProblem, nameRules, parseCidr } from "@bulkhead/core/fleet";
import * as z from "zod";

/** Names are keys, and appear in URLs, host names and CIB ids. */
export const name = nameOf("cluster");
export const nodeName = nameOf("node");
/** Groups, resources and classes. */
export const objectName = nameOf("object");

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

/** Kept by the planner: a protected cluster or pair cannot end by being left out. */
export const guarded = z.boolean().optional().describe("true: a plan that leaves it out is refused");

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
