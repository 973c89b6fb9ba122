/** A series of questions with default answers. A script can pipe the answers in, one per line. */

import { createInterface } from "node:readline";
import { limitedStdin } from "@bulkhead/runtime/user-input";
import { Failure } from "../../failure.ts";
import { promptFor } from "../../prompt.ts";
import { write, writeLine } from "../../terminal.ts";

export class Dialog {
  #lines = createInterface({ input: limitedStdin(), terminal: false });
  #typed = this.#lines[Symbol.asyncIterator]();

  say(text: string): void {
    writeLine(text, "stderr");
  }

  /** A person is asked again. A script fails, because its next answers belong to other questions. */
  object(message: string): void {
    if (!process.stdin.isTTY) throw new Failure(message);
    this.say(message);
  }

  async ask(question: string, suggestion = ""): Promise<string> {
    return (
      (await this.#read(suggestion === "" ? question : `${question} [${suggestion}]`)).trim() || suggestion
    );
  }

  async askSecret(question: string): Promise<string> {
    if (!process.stdin.isTTY) return await this.#read(question);
    this.close();
    const [answer = ""] = await promptFor({ question, isSecret: true });
    this.#lines = createInterface({ input: limitedStdin(), terminal: false });
    this.#typed = this.#lines[Symbol.asyncIterator]();
    return answer;
  }

  async confirm(question: string, suggestion: boolean): Promise<boolean> {
    for (;;) {
      const answer = await this.ask(`${question} [${suggestion ? "Y/n" : "y/N"}]`);
      if (/^(y|yes|n|no|)$/i.test(answer)) return answer === "" ? suggestion : /^y/i.test(answer);
      this.object("Answer yes or no.");
    }
  }

  /** Accepts a choice's number or its kind. A hidden choice keeps its number, so that piped answers keep their meaning. */
  async choose<Kind extends string>(
    question: string,
    choices: readonly { kind: Kind; title: string; isHidden?: boolean }[],
    suggestion?: Kind,
  ): Promise<Kind> {
    this.say(
      [
        question,
        ...choices.flatMap(({ title, isHidden }, at) => (isHidden ? [] : `  ${at + 1}  ${title}`)),
      ].join("\n"),
    );
    for (;;) {
      const answer = await this.ask(
        "Number:",
        String(choices.findIndex(({ kind }) => kind === suggestion) + 1 || ""),
      );
      const chosen = choices.find(
        ({ kind }, at) => kind === answer.toLowerCase() || at + 1 === Number(answer),
      );
      if (chosen && !chosen.isHidden) return chosen.kind;
      this.object(
        chosen
          ? `${chosen.title} is not available on these machines.`
          : `Enter a number from 1 to ${choices.length}.`,
      );
    }
  }

  close(): void {
    this.#lines.close();
  }

  async #read(question: string): Promise<string> {
    write(`${question} `, "stderr");
    const line = await this.#typed.next();
    if (line.done || !process.stdin.isTTY) this.say("");
    if (line.done) throw new Failure("The input ended before the last question. Nothing was applied.");
    return line.value;
  }
}
