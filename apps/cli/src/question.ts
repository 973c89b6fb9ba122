/** Asks the person at the terminal. A script has no terminal, and is never kept waiting. */

import { createInterface } from "node:readline";
import { Writable } from "node:stream";
import { write, writeLine } from "./terminal.ts";

/** The question goes to standard error, so that standard output can still go into a file. */
export function isSomebodyThere(): boolean {
  return process.stdin.isTTY && process.stderr.isTTY;
}

/** Only the whole word counts; the end of the input is a no. */
export async function saysYes(question: string): Promise<boolean> {
  const [answer = ""] = await answersTo({ question });
  return answer.toLowerCase() === "yes";
}

interface Question {
  question: string;
  /** What is typed is not shown. */
  isSecret?: boolean;
}

/** What was pasted before its question was asked. */
const ahead: string[] = [];

/** One answer to each, empty after the end of the input. Whoever pastes all lines at once loses none. */
export async function answersTo(...questions: Question[]): Promise<string[]> {
  let isShown = true;
  const output = new Writable({
    write(chunk: Buffer, _encoding, done) {
      if (isShown) process.stderr.write(chunk);
      done();
    },
  });
  const lines = createInterface({ input: process.stdin, output, terminal: process.stdin.isTTY });
  const typed = lines[Symbol.asyncIterator]();
  const answers = [];
  for (const { question, isSecret = false } of questions) {
    write(`${question} `, "stderr");
    isShown = !isSecret;
    const { value = "" } =
      ahead.length > 0 ? { value: ahead.shift() } : ((await typed.next()) as { value?: string });
    if (isSecret) writeLine("", "stderr");
    answers.push(isSecret ? value : value.trim());
  }
  lines.close();
  for await (const line of typed) ahead.push(line);
  return answers;
}
