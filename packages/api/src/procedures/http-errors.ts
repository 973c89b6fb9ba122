/** Maps service results to HTTP errors: 404 for a missing object, 409 or 422 for a refusal. */
import type { Refusal } from "@bulkhead/core/fleet";
import type { Missing } from "../context.ts";
import { notFound, refuse, refuseInput } from "../trpc.ts";

/** Refusals caused by the input alone, regardless of the fleet's state. */
const inputRules = new Set(["B-rule-target", "B-packet", "B-contact", "B-audit-target", "B-patch-request"]);

/** Returns a successful result, and throws for any other. */
export function unwrap<T>(answer: T | { refusals: Refusal[] } | Missing): T {
  if (isMissing(answer)) return notFound(answer.missing, answer.fix, answer.similar);
  if (!isRefused(answer)) return answer;
  return answer.refusals.every(({ rule }) => inputRules.has(rule))
    ? refuseInput(answer.refusals)
    : refuse(answer.refusals);
}

function isMissing(answer: unknown): answer is Missing {
  return typeof answer === "object" && answer !== null && "missing" in answer;
}

function isRefused(answer: unknown): answer is { refusals: Refusal[] } {
  return typeof answer === "object" && answer !== null && "refusals" in answer;
}
