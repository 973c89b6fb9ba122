/** Constructors for refusals and warnings. Each check has a catalog that supplies the text. */
import {
  type Message,
  type ObjectRef,
  type PlanCode,
  type Refusal,
  type RefusalText,
  render,
} from "../fleet/index.ts";
import { createRefusal, createWarning, type Objects } from "../fleet/refusals/create.ts";

export type { Objects };

/** A check's result: the code and arguments of a refusal or warning. */
export type RefusalMessage = Message<Refusal>;

/** Creates a refusal that blocks the plan. */
export function refusal(rule: PlanCode, objects: Objects, words: RefusalText): Refusal {
  return createRefusal(rule, objects, words);
}

/** Creates a warning, which is shown with the plan but does not block it. */
export function warning(rule: PlanCode, objects: Objects, words: RefusalText): Refusal {
  return createWarning(rule, objects, words);
}

/** Turns a refusal into a warning if `isTolerated`. It keeps its code and arguments. */
export function warnIf(isTolerated: boolean, found: RefusalMessage): RefusalMessage {
  return isTolerated ? { ...found, text: () => ({ ...render(found), severity: "warn" }) } : found;
}

export const isWallRule = (rule: string): boolean => /^R[1-5]$/.test(rule);

/** Turns a refusal into a warning, for a setting that was deployed before its check existed. */
export function asAlreadyDeployed(found: Refusal): Refusal {
  const reason = `${found.reason} This is only a warning, because the setting has been deployed before.`;
  return { ...found, severity: "warn", reason };
}

/** Turns a refusal into a warning, for a cluster or pair that the plan leaves as it is. */
export function asBystander(found: Refusal): Refusal {
  const note = "This plan does not change that cluster or pair, so it keeps its deployed policy.";
  return { ...found, severity: "warn", reason: `${found.reason} ${note}` };
}

export const named = (kind: ObjectRef["kind"], ...names: string[]): Objects =>
  names.map((name) => [kind, name]);

export const refs = (kind: ObjectRef["kind"], names: readonly string[]): ObjectRef[] =>
  names.map((name) => ({ kind, name }));

/** Equal for two refusals of the same mistake, regardless of their wording and of the order in which they name their objects. */
export function refusalKey({ rule, objects, mentions = [], about }: Refusal): string {
  const names = [...objects, ...mentions].map(({ kind, name }) => `${kind} ${name}`);
  return JSON.stringify([rule, names.sort(), about]);
}
