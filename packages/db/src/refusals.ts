/**
 * Converts a database error to the refusal for the violated rule. Constraint names start with their rule
 * code.
 */
import type { Refusal } from "@bulkhead/core/fleet";

interface DatabaseError {
  code: string;
  constraint: string;
}

/** Returns null if the error is not a rule violation but a real database fault. */
export function refusalFromError(error: unknown): Refusal | null {
  const found = findDatabaseError(error);
  return found && fromConstraint(found.constraint);
}

export const isExclusionViolation = (error: unknown): boolean => findDatabaseError(error)?.code === "23P01";

/** True for conflicts that a retry of the transaction can resolve. */
export function isRetryable(error: unknown): boolean {
  if (has(error, "code") && error.code === "P2034") return true;
  const code = findDatabaseError(error)?.code ?? "";
  return code === "40001" || code === "40P01";
}

function fromConstraint(constraint: string): Refusal | null {
  const rule = /^R\d+(?=_)/.exec(constraint)?.[0];
  if (!rule) return null;
  const words = constraint.replace(/^(R\d+_)+/, "").replaceAll("_", " ");
  return {
    rule,
    severity: "error",
    objects: [{ kind: "fleet", name: "database" }],
    message: `The database refused the change: ${words}`,
    reason:
      "The fleet was changed concurrently, or the change violates a placement rule that the database also enforces.",
    cure: "Create the plan again and review its refusals.",
  };
}

/** Errors come from Prisma (nested in `meta`), from its driver (as `cause`) and from node-postgres (bare). */
function findDatabaseError(error: unknown): DatabaseError | null {
  for (let at = error, depth = 0; at && depth < 6; at = inner(at), depth++) {
    const read = readDatabaseError(at);
    if (read) return read;
  }
  return null;
}

function inner(error: unknown): unknown {
  if (has(error, "meta") && has(error.meta, "driverAdapterError")) return error.meta.driverAdapterError;
  return has(error, "cause") ? error.cause : null;
}

function readDatabaseError(error: unknown): DatabaseError | null {
  const code = text(error, "originalCode") || text(error, "code");
  if (!/^[0-9A-Z]{5}$/.test(code) || code.startsWith("P2")) return null;
  const message = text(error, "originalMessage") || text(error, "message");
  const named = /constraint "([^"]+)"/.exec(message)?.[1] ?? "";
  return { code, constraint: text(error, "constraint") || named };
}

function has<K extends string>(value: unknown, key: K): value is Record<K, unknown> {
  return typeof value === "object" && value !== null && key in value;
}

function text(value: unknown, key: string): string {
  const found = has(value, key) ? value[key] : undefined;
  return typeof found === "string" ? found : "";
}
