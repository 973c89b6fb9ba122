/** What a probe or another program has printed, as a node reports it. */
import { escapeControls } from "./control-characters.ts";

declare const unread: unique symbol;

/**
 * Always a string at run time, and masked like all that a node sends. The symbol makes the compiler refuse to search it, or to put it into a
 * sentence, until `outputText` or `probeResult` has prepared it for display.
 */
export type ProgramOutput = string | typeof unread;

/** For output that is shown on a line of its own, or in which the agent has already quoted what a program printed. */
export function outputText(output: ProgramOutput): string {
  return escapeControls(String(output), "\t");
}
