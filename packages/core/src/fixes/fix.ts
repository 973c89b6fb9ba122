/** Writes a fix once, and derives both of its forms: a sentence with commands, and advice with buttons. */
import { describeAction, type FixAction } from "./fix-action.ts";

/** A fix as the console shows it. */
export interface Repair {
  /** The fix without its commands; null if the buttons say it all. */
  advice: string | null;
  actions: FixAction[];
}

export interface Fix {
  /** One or more sentences, with any commands. Null if the message includes the fix, or if there is nothing to do. */
  fix: string | null;
  /** Present if Bulkhead can carry out a step of the fix. */
  repair?: Repair | undefined;
}

export type WrittenFix = Fix & { fix: string };

/** Sets both fields, so that spreading the result never leaves the buttons of an earlier fix. */
export function asFix(fix: Fix | string | null): Fix {
  return fix === null || typeof fix === "string"
    ? { fix, repair: undefined }
    : { fix: fix.fix, repair: fix.repair };
}

/** For example "To start it, run bulkhead mscs online data:sql." */
export function fixTo(purpose: string, ...actions: [FixAction, ...FixAction[]]): WrittenFix {
  const commands = actions.map((action) => describeAction(action).command);
  return { fix: `To ${purpose}, run ${commands.join(", then ")}.`, repair: { advice: null, actions } };
}

/** A template in which each action reads "run COMMAND", and in the console as its label. */
export function fixWith(texts: TemplateStringsArray, ...values: (string | FixAction)[]): WrittenFix {
  const write = (wordsOf: (action: FixAction) => string): string =>
    values.reduce<string>((before, value, i) => {
      const isSentenceStart = before === "" || before.endsWith(". ");
      const words = typeof value === "string" ? value : wordsOf(value);
      return `${before}${isSentenceStart || typeof value === "string" ? words : midSentence(words)}${texts[i + 1]}`;
    }, texts[0] ?? "");
  return {
    fix: write((action) => `Run ${describeAction(action).command}`),
    repair: {
      advice: write((action) => describeAction(action).label),
      actions: values.filter((value) => typeof value !== "string"),
    },
  };
}

/** For example "Resume it first: bulkhead mscs resume data:db-1". */
export function fixBy(advice: string, action: FixAction): WrittenFix {
  return {
    fix: `${advice}: ${describeAction(action).command}`,
    repair: { advice: `${advice}.`, actions: [action] },
  };
}

export const showProblems: FixAction = { kind: "show", what: "problems", name: "" };

export function midSentence(words: string): string {
  return words.charAt(0).toLowerCase() + words.slice(1);
}
