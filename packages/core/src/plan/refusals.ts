/** Constructors for refusals and warnings. The checks supply the text. */
import type { ObjectRef, PlanCode, Refusal, RefusalText } from "../fleet/index.ts";
import { createRefusal, type Objects } from "../fleet/refusals/create.ts";

export type { Objects };

/** Creates a refusal that blocks the plan. */
export function refusal(rule: PlanCode, objects: Objects, words: RefusalText): Refusal {
  return createRefusal(rule, objects, words);
}

/** Creates a warning, which is shown with the plan but does not block it. */
export function warning(rule: PlanCode, objects: Objects, words: RefusalText): Refusal {
  return { ...refusal(rule, objects, words), severity: "warn" };
}

export const isWallRule = (rule: string): boolean => /^R[1-5]$/.test(rule);

/** Turns a refusal into a warning, for a setting that was deployed before its check existed. */
export function asAlreadyDeployed(found: Refusal): Refusal {
  const reason = `${found.reason} This is only a warning, because the setting has been deployed before.`;
  return { ...found, severity: "warn", reason };
}

export function mentioning(found: Refusal, objects: Objects): Refusal {
  const mentions = [...(found.mentions ?? []), ...objects.map(([kind, name]) => ({ kind, name }))];
  return mentions.length === 0 ? found : { ...found, mentions };
}

export const refs = (kind: ObjectRef["kind"], names: readonly string[]): ObjectRef[] =>
  names.map((name) => ({ kind, name }));

/** Equal for two refusals of the same mistake, regardless of their wording and of the order in which they name their objects. */
export function refusalKey({ rule, objects, mentions = [], about }: Refusal): string {
  const names = [...objects, ...mentions].map(({ kind, name }) => `${kind} ${name}`);
  return JSON.stringify([rule, names.sort(), about]);
}
