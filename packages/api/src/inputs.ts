/** The zod inputs that several procedures share: names, limits, ids. */
import { type AuditFilter, auditOutcomes } from "@bulkhead/core/audit";
import { type NameKind, nameProblem } from "@bulkhead/core/fleet";
import { roleIds } from "@bulkhead/core/people";
import * as z from "zod";
import { overridableRules } from "./context.ts";

/** What a new node is called: the one rule for names. */
export const nodeNameInput = newNameInput("node");

/**
 * Names something that exists: a node, a cluster, a group, a resource. Its spelling is not judged, because whoever looks for it finds
 * it or names what there is (`findName` of core).
 */
export const nameInput = z
  .string()
  .min(1)
  .max(128)
  .regex(/^[^\p{C}\s:/]+$/u, "Write a name without spaces, colons and slashes, for example web-1.");

function newNameInput(kind: NameKind) {
  return z.string().superRefine((text, context) => {
    const problem = nameProblem(kind, text);
    if (problem) context.addIssue({ code: "custom", message: `${problem.message}. ${problem.cure}` });
  });
}

/** Control characters, and halves of others: the database cannot hold them all. */
const lineForm = /^[^\p{Cc}\p{Cs}]*$/u;
const lineWords = "Write it in one line, without control characters.";

/** Free text names of people and tokens. */
export const labelInput = z.string().trim().min(1).max(100).regex(lineForm, lineWords);

/** In lower case, as the sign-in reads it. */
export const emailInput = z.email().max(200).toLowerCase();

/** Names an existing account. Looser, because single sign-on also creates accounts such as `a_b.org#ext#@c.example`. */
export const accountInput = z
  .string()
  .max(200)
  .regex(lineForm, lineWords)
  .includes("@", "Write an email address.")
  .toLowerCase();

export const roleInput = z.enum(roleIds);

/** Where a role counts; null = in the whole fleet. */
export const clustersInput = z
  .array(nameInput)
  .min(1, "Name at least one cluster or pair.")
  .max(500)
  .nullable();

export const idInput = z.string().min(1).max(100).regex(lineForm, lineWords);

/** Rows of a list, newest first. */
export const limitInput = z.number().int().min(1).max(500).default(50);

const answerInput = z.string().max(200).optional();
const timeInput = z.number().int().min(0).max(8.64e15).optional();

/** What one may ask the audit log; what the answers mean is decided by core. */
export const auditFilterInput = z.object({
  from: timeInput,
  until: timeInput,
  person: answerInput,
  object: answerInput,
  action: answerInput,
  outcome: z.enum(auditOutcomes).optional(),
  text: answerInput,
} satisfies Record<keyof AuditFilter, z.ZodType>);

/** Sent back by the SSE client after a break; a live view starts over with the present state. */
export const resumeInput = z.object({ lastEventId: z.string().max(100).nullish() });

/** How a port rule is named on the command line; what it means is decided by core. */
export const ruleTargetInput = z.string().trim().min(1).max(64);

/** ADDRESS:PORT, or an address alone. */
export const endpointInput = z.string().trim().min(1).max(64);

/** Rules that an admin may set aside for one plan. */
export const overrideInput = z.array(z.enum(overridableRules)).max(overridableRules.length).default([]);

/** An object of a pair as `MscsOrder` names it: a group, node or pair by its name, a resource as GROUP/RESOURCE. */
export const objectInput = z.discriminatedUnion("kind", [
  z.strictObject({ kind: z.literal("group"), name: nameInput }),
  z.strictObject({ kind: z.literal("node"), name: nameInput }),
  z.strictObject({ kind: z.literal("pair"), name: nameInput }),
  z.strictObject({
    kind: z.literal("resource"),
    name: z
      .string()
      .max(257)
      .regex(/^[^\p{C}\s:/]+\/[^\p{C}\s:/]+$/u, "Name a resource as GROUP/RESOURCE, for example sql/ip."),
  }),
]);

/** A resource agent with its class, for example ocf:heartbeat:nginx. */
export const agentInput = z
  .string()
  .max(200)
  .regex(
    /^[A-Za-z0-9_-]+(:[A-Za-z0-9_.@-]+){1,2}$/,
    "Name an agent with its class, for example ocf:heartbeat:nginx.",
  );
