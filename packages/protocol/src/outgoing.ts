/** Serializes an agent's message so that the controller accepts it. The controller closes the link on an invalid one. */
import { createRefusal } from "@bulkhead/core/fleet";
import { frameBytesMax } from "./limits.ts";
import { type ToController, toController } from "./link.ts";
import { parseToController } from "./parse.ts";
import { shortenText, shortenToBytes, shortenToSchema } from "./shorten.ts";

export interface Outgoing {
  /** Null if the message is invalid and nothing can replace it. */
  text: string | null;
  /** Why the message could not be sent unchanged. */
  problem: string | null;
}

/** An idle pair's reports differ only in these times, and validating each would take a tenth of its agent's CPU time. */
const times = /"(?:at|seenAt)":\d{13}(?=[,}])/g;
let lastValidStatus = "";

/** Shortens what is too long. If a response is still invalid, it is replaced by an error, because the controller is waiting for it. */
export function serializeToController(frame: ToController): Outgoing {
  const text = JSON.stringify(frame);
  const status = frame.type === "status" ? text.replace(times, (time) => time.replace(/\d/g, "0")) : null;
  if (status === lastValidStatus) return { text, problem: null };
  const check = parseToController(text);
  if (check.ok) lastValidStatus = status ?? lastValidStatus;
  if (check.ok) return { text, problem: null };
  const copy = JSON.parse(text) as ToController;
  shortenToSchema(copy, toController);
  // Part of a command's data, such as a fleet file to adopt, could be mistaken for all of it.
  if (copy.type !== "commandResult" || copy.result.data === undefined) shortenToBytes(copy, frameBytesMax);
  const shortened = JSON.stringify(copy);
  const again = parseToController(shortened);
  if (again.ok) return { text: shortened, problem: check.problem };
  const substitute = substituteFor(frame, again.problem);
  return { text: substitute && JSON.stringify(substitute), problem: again.problem };
}

function substituteFor(frame: ToController, problem: string): ToController | null {
  if (frame.type === "commandResult") {
    const message = `The agent cannot send its result. ${problem} ${shortenText(frame.result.message, 4096)}`;
    return { ...frame, result: { code: "failed", message: message.trim() } };
  }
  if (frame.type !== "bundleResult" || frame.refusal === null) return null;
  const refusal = createRefusal("B-bundle-apply", [], {
    message: shortenText(frame.refusal.message, 4096),
    reason: shortenText(frame.refusal.reason, 4096),
    fix: "See the agent's log on the node.",
  });
  return { ...frame, refusal };
}
