/** Input schemas that several procedures share. */
import { type AuditFilter, auditOutcomes } from "@bulkhead/core/audit";
import { nameProblem } from "@bulkhead/core/fleet";
import { roleIds } from "@bulkhead/core/people";
import * as z from "zod";
import { overridableRules } from "./context.ts";

/** The name of a new node, checked against the naming rules. */
export const nodeNameInput = z.string().superRefine((text, context) => {
  const problem = nameProblem("node", text);
  if (problem) context.addIssue({ code: "custom", message: `${problem.message}. ${problem.fix}` });
});

/** The name of an existing node, cluster, group or resource. Loosely checked, because a failed lookup lists the valid names. */
export const nameInput = z
  .string()
  .min(1)
  .max(128)
  .regex(/^[^\p{C}\s:/]+$/u, "Enter a name without spaces, colons or slashes, for example web-1.");

/** Excludes control characters and lone surrogates, some of which PostgreSQL cannot store. */
const singleLinePattern = /^[^\p{Cc}\p{Cs}]*$/u;
const singleLineMessage = "Enter a single line without control characters.";

/** One line of free text. */
export function lineInput(maxLength: number): z.ZodString {
  return z.string().trim().min(1).max(maxLength).regex(singleLinePattern, singleLineMessage);
}

/** Free-text names of people and tokens. */
export const labelInput = lineInput(100);

/** Why a deployment was started. */
export const commentInput = z
  .string()
  .trim()
  .max(200, "A comment can have at most 200 characters.")
  .regex(singleLinePattern, singleLineMessage);

/** Lowercased, to match sign-in. */
export const emailInput = z.email().max(200).toLowerCase();

/** Names an existing account. Looser, because single sign-on also creates accounts such as `a_b.org#ext#@c.example`. */
export const accountInput = z
  .string()
  .max(200)
  .regex(singleLinePattern, singleLineMessage)
  .includes("@", "Enter an email address.")
  .toLowerCase();

export const roleInput = z.enum(roleIds);

/** The clusters that a role is limited to; null for the whole fleet. */
export const clustersInput = z
  .array(nameInput)
  .min(1, "Name at least one cluster or pair.")
  .max(500)
  .nullable();

export const idInput = z.string().min(1).max(100).regex(singleLinePattern, singleLineMessage);

/** The number of rows per page. */
export const limitInput = z.number().int().min(1).max(500).default(50);

const filterTermInput = z.string().max(200).optional();
const timeInput = z.number().int().min(0).max(8.64e15).optional();

/** Audit log filters. Core defines how they match. */
export const auditFilterInput = z.object({
  from: timeInput,
  until: timeInput,
  person: filterTermInput,
  object: filterTermInput,
  action: filterTermInput,
  outcome: z.enum(auditOutcomes).optional(),
  text: filterTermInput,
} satisfies Record<keyof AuditFilter, z.ZodType>);

/** Sent by the SSE client when it reconnects. A live view restarts from the current state. */
export const resumeInput = z.object({ lastEventId: z.string().max(100).nullish() });

/** A port rule as written on the command line. Core parses it. */
export const ruleTargetInput = z.string().trim().min(1).max(64);

/** ADDRESS:PORT, or an address alone. */
export const endpointInput = z.string().trim().min(1).max(64);

/** Rules that an admin can override for one plan. */
export const overrideInput = z.array(z.enum(overridableRules)).max(overridableRules.length).default([]);

/** A command's target: a group, node or pair by name, or a resource as GROUP/RESOURCE. */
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
