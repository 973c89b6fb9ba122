/** Adds buttons to a fix that arrives as one string, from a node or a stored job. Only the text changes here: the caller chooses the buttons. */
import { midSentence, type WrittenFix } from "./fix.ts";
import { describeAction, type FixAction } from "./fix-action.ts";

export function withActions(message: string, actions: FixAction[]): WrittenFix {
  if (actions.length === 0) return { fix: message };
  const advice = actions.reduce(withoutCommand, message);
  const labels = actions.map((action) => `${describeAction(action).label}.`);
  return { fix: message, repair: { advice: labels.includes(advice) ? null : advice, actions } };
}

/** A message reads better beside a button without that button's command. */
function withoutCommand(message: string, action: FixAction): string {
  const { command, label } = describeAction(action);
  // Agents leave the confirmation to the command line's prompt.
  const exact = command.replace(/[^\w -]/g, "\\$&").replace(" --yes", "(?: --yes)?");
  const mention = String.raw`(?:\b([Rr]un|See):?| with:?|:) "?${exact}(?![\w:/-]|\.\w| --)"?`;
  return message.replace(new RegExp(mention, "g"), (_, verb?: string) =>
    verb === "run" ? midSentence(label) : verb ? label : "",
  );
}
