/**
 * A refusal is a value. It says which rule spoke, which objects clash, why, and a way out.
 * The same four texts are shown by the API, the CLI, the console and the agent, so they are
 * written once, by the rule that refuses.
 */
import * as z from "zod";
import { rows, sentence } from "../schema-parts.ts";

/** One thing a refusal talks about, in the words of the fleet file. */
export const objectRef = z.object({
  kind: z.enum([
    "fleet",
    "node",
    "wlbs-cluster",
    "wlbs-host",
    "port-rule",
    "mscs-cluster",
    "group",
    "resource",
    "address",
    "deployment",
    "bundle",
  ]),
  name: z.string().max(512),
});
export type ObjectRef = z.infer<typeof objectRef>;

export const refusal = z.object({
  /** A rule of the field (`R1`..`R32`) or one of our own (`B-...`); docs/refusals.md lists them. */
  rule: z.string().min(1).max(64),
  /** `error` blocks; `warn` is shown with the plan and does not block. */
  severity: z.enum(["error", "warn"]),
  objects: rows(objectRef),
  /** One sentence: what clashes. Names every object. */
  message: sentence,
  /** One or two sentences: why it is refused, with the source (for example KB Q223157). */
  reason: sentence,
  /** What the admin can do now. */
  cure: sentence,
});
export type Refusal = z.infer<typeof refusal>;
