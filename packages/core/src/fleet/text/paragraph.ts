/** Messages without words of their own. */
import { defineMessages, type Message, render } from "./message.ts";

const say = defineMessages({
  verbatim: (text: string) => text,
  paragraph: (parts: Message[]) => parts.map(render).join(" ").trim(),
});

/** Passes on text that is already rendered, such as a stored row's or a node's. */
export function verbatim(text: string): Message;
export function verbatim(text: string | null | undefined): Message | null;
export function verbatim(text: string | null | undefined): Message | null {
  return typeof text === "string" ? say("verbatim", text) : null;
}

/** Joins the sentences that are present. */
export function paragraph(...parts: (Message | false | null | undefined)[]): Message {
  const present = parts.flatMap((part) => part || []);
  return say("paragraph", present);
}
