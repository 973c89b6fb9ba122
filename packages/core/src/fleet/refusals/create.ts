/** The constructor of refusals, which accepts only the codes that the reference lists. */
import type { ObjectRef, Refusal, RefusalText } from "./refusal.ts";
import type { RefusalCode } from "./refusal-codes.ts";

/** The `[kind, name]` of each object that a refusal refers to. */
export type Objects = [ObjectRef["kind"], string][];

export function createRefusal(rule: RefusalCode, named: Objects | ObjectRef[], words: RefusalText): Refusal {
  const objects = named.map((one) => (Array.isArray(one) ? { kind: one[0], name: one[1] } : one));
  const { message, reason, fix, repair, ...rest } = words;
  return { rule, severity: "error", objects, message, reason, cure: fix, ...(repair && { repair }), ...rest };
}

/** A warning is shown with a plan, but does not block it. */
export function createWarning(rule: RefusalCode, named: Objects | ObjectRef[], words: RefusalText): Refusal {
  return { ...createRefusal(rule, named, words), severity: "warn" };
}

export const withFix = (refusal: Refusal, fix: string): Refusal => ({ ...refusal, cure: fix });
