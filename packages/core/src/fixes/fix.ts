/** Writes a fix once, and derives both of its forms: a sentence with commands, and advice with buttons. */
import { describeAction, type FixAction, fixPages } from "./fix-action.ts";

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

type WrittenFix = Fix & { fix: string };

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

/**
 * Agents, including released ones, report a fix only as text. The caller lists the actions that such a message can recommend, and
 * gets those whose exact command it names. A message without them stays as it is.
 */
export function agentFix(message: string, candidates: readonly FixAction[]): WrittenFix {
  const fix = message.endsWith(".") ? message : `${message}.`;
  let advice = fix;
  const actions = candidates.filter((action) => {
    const { command, label } = describeAction(action);
    // Agents leave the confirmation to the command line's prompt.
    const exact = command.replace(/[^\w -]/g, "\\$&").replace(" --yes", "(?: --yes)?");
    const mention = String.raw`(?:\b([Rr]un|See):?| with:?|:) "?${exact}(?![\w:/-]|\.\w| --)"?`;
    const before = advice;
    advice = advice.replace(new RegExp(mention, "g"), (_, verb?: string) =>
      verb === "run" ? midSentence(label) : verb ? label : "",
    );
    return advice !== before;
  });
  const isOnlyLabel = actions.some((action) => advice === `${describeAction(action).label}.`);
  return actions.length === 0 ? { fix } : { fix, repair: { advice: isOnlyLabel ? null : advice, actions } };
}

/** A message with exactly these buttons, whatever it quotes. */
export function withActions(message: string, actions: FixAction[]): WrittenFix {
  return { fix: message, repair: { advice: agentFix(message, actions).repair?.advice ?? message, actions } };
}

const commandNames = /bulkhead (?:status|drill|\w+ [\w-]+) ([\w.-]*\w)(?:(?:[:/]| --cluster )([\w.-]*\w))?/g;

/**
 * A refusal's fix is only text. This tries every action on the names in its commands, except those that replace data. Never pass it a
 * message, which can quote other people's text.
 */
export function fixIn(text: string): WrittenFix {
  const candidates = [...text.matchAll(commandNames)].flatMap(([, first = "", second]) =>
    second === undefined ? actionsOn(first) : actionsWithin(first, second),
  );
  return { ...agentFix(text, [...candidates, { kind: "show", what: "problems", name: "" }]), fix: text };
}

function actionsOn(name: string): FixAction[] {
  const pages = (Object.keys(fixPages) as (keyof typeof fixPages)[]).filter((what) => what !== "service");
  return [
    ...pages.map((what) => ({ kind: "show", what, name }) as const),
    { kind: "host", verb: "start", cluster: name, host: null },
    { kind: "switch", cluster: name },
    { kind: "drill", target: name },
    { kind: "updateAgent", node: name },
  ];
}

function actionsWithin(cluster: string, name: string): FixAction[] {
  return [
    ...(["online", "offline", "move"] as const).map(
      (verb) => ({ kind: "group", verb, cluster, group: name }) as const,
    ),
    ...(["resume", "confirmOff"] as const).map(
      (verb) => ({ kind: "node", verb, cluster, node: name }) as const,
    ),
    { kind: "host", verb: "resume", cluster, host: name },
    { kind: "show", what: "service", name: `${cluster}/${name}` },
    // This command names the cluster last.
    { kind: "setSecret", name: cluster, cluster: name },
  ];
}

function midSentence(words: string): string {
  return words.charAt(0).toLowerCase() + words.slice(1);
}
