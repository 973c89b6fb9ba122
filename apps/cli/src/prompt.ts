/** Interactive prompts. Scripts have no terminal, so they are never prompted. */

import { createInterface } from "node:readline";
import { Writable } from "node:stream";
import { limitedStdin } from "@bulkhead/runtime/user-input";
import { write, writeLine } from "./terminal.ts";

/** Prompts go to stderr, so stdout can still be redirected to a file. */
export function isInteractive(): boolean {
  return process.stdin.isTTY && process.stderr.isTTY;
}

/** Only the full word "yes" confirms. End of input counts as no. */
export async function confirmYes(question: string): Promise<boolean> {
  const [answer = ""] = await promptFor({ question });
  return answer.toLowerCase() === "yes";
}

interface Prompt {
  question: string;
  /** Hides the input. */
  isSecret?: boolean;
}

/** Lines that were pasted before their prompt appeared. */
const pastedLines: string[] = [];

/** Returns one answer per prompt, empty after end of input. Pasting several lines at once loses none. */
export async function promptFor(...questions: Prompt[]): Promise<string[]> {
  let isShown = true;
  const output = new Writable({
    write(chunk: Buffer, _encoding, done) {
      if (isShown) process.stderr.write(chunk);
      done();
    },
  });
  const lines = createInterface({ input: limitedStdin(), output, terminal: process.stdin.isTTY });
  const typed = lines[Symbol.asyncIterator]();
  const answers = [];
  for (const { question, isSecret = false } of questions) {
    write(`${question} `, "stderr");
    isShown = !isSecret;
    const { value = "" } =
      pastedLines.length > 0 ? { value: pastedLines.shift() } : ((await typed.next()) as { value?: string });
    if (isSecret) writeLine("", "stderr");
    answers.push(isSecret ? value : value.trim());
  }
  lines.close();
  for await (const line of typed) pastedLines.push(line);
  return answers;
}
