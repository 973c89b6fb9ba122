/**
 * A refusal is a value with the violated rule, the objects involved, a reason and a fix. The API, CLI, console and agent all show
 * the same text, so it is written once, by the rule that refuses. The API, the link and stored rows call the fix `cure`, and
 * `createRefusal` writes that key.
 */
import * as z from "zod";
import type { Repair, WrittenFix } from "../../fixes/fix.ts";
import { rows, sentence } from "../schema-parts.ts";
import type { Service } from "../service.ts";

/** An object that a refusal refers to, by its name in the fleet file. */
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
  /** A WLBS or MSCS rule (`R1`..`R32`) or a Bulkhead rule (`B-...`). See docs/reference/refusals.md. */
  rule: z.string().min(1).max(64),
  /** `error` blocks; `warn` is shown with the plan and does not block. */
  severity: z.enum(["error", "warn"]),
  objects: rows(objectRef),
  /** One sentence that states the conflict and names every object. */
  message: sentence,
  /** One or two sentences: why it is refused, with the source (for example KB Q223157). */
  reason: sentence,
  /** How to fix it. */
  cure: sentence,
});

/** One of two conflicting uses of a machine or an address. */
export interface ConflictingUse {
  /** Null for a machine that is in neither tier. */
  tier: Service | null;
  /** Completes the sentence "db-1 is ...", for example "a node of pair data". */
  role: string;
  /** True if the fleet file adds this use, false if it is deployed or was found on the machine. */
  isNew: boolean;
  /** The keys that lead to it in the fleet file, ending with its value in a list. Null if it is not in the file. */
  path: string[] | null;
  line?: number;
}

/** The additional fields are not part of the agents' messages, so a node cannot make a button. */
export interface Refusal extends z.infer<typeof refusal> {
  /** The machine or address that has two uses. The first use is the one that is refused. */
  conflict?: { subject: ObjectRef; uses: [ConflictingUse, ConflictingUse] };
  /** `cure` as advice with buttons. */
  repair?: Repair;
  /** The clusters and nodes that the text names besides `objects`. A role that may not see them doesn't get the text. */
  mentions?: ObjectRef[];
  /** The values that tell it from other refusals with the same rule and objects, regardless of its wording. */
  about?: string[];
  /** The 1-based position in the submitted fleet file. */
  line?: number;
  column?: number;
}

export type RefusalText = Pick<Refusal, "message" | "reason" | "mentions" | "about"> & WrittenFix;
