/** Code that decides returns a code and typed arguments. The sentence is rendered where the result leaves for a user, a node or the database. */

/** `Text` is a sentence, or a value with sentences, such as a refusal. */
export interface Message<Text = string> {
  readonly code: string;
  readonly args: readonly unknown[];
  readonly text: (...args: never) => Text;
}

type Texts = Record<string, (...args: never) => unknown>;

type CreateMessage<T extends Texts> = <Code extends keyof T & string>(
  code: Code,
  ...args: Parameters<T[Code]>
) => Message<ReturnType<T[Code]>>;

/** Takes the function that renders each code, and returns the constructor of their messages. */
// @__NO_SIDE_EFFECTS__
export function defineMessages<T extends Texts>(texts: T): CreateMessage<T> {
  return (code, ...args) => ({ code, args, text: texts[code] as Message<never>["text"] });
}

export function render<Text>({ args, text }: Message<Text>): Text {
  return text(...(args as never));
}

/** Equal for the same code and arguments, whatever their wording. */
export const messageKey = (message: Message<unknown>): string => JSON.stringify(message);
