/**
 * What one operation says about the pools. Its node, its job and the audit log get no names from other clusters, because a role that is
 * limited to the pair reads them. The names stay in memory, for the roles that see the whole fleet.
 */
import type { PairOperation } from "@bulkhead/core/mscs";
import { type PoolAnswer, withoutForeignNames } from "@bulkhead/core/pools";
import type { Logger } from "@bulkhead/runtime";

type Describe = (answers: readonly PoolAnswer[]) => string[];

export class PoolNotes {
  /** For the operation's result. */
  readonly results: string[] = [];
  readonly #pair: string;
  readonly #log: Logger;
  /** Each text with the names, by the same text without them. */
  readonly #named = new Map<string, string>();

  constructor(pair: string, log: Logger) {
    this.#pair = pair;
    this.#log = log;
  }

  /** The text without the names. */
  text(answers: readonly PoolAnswer[], describe: Describe): string {
    const named = describe(answers).join(" ");
    const text = describe(answers.map((answer) => withoutForeignNames(answer, this.#pair))).join(" ");
    if (text === named || this.#named.get(text) === named) return text;
    this.#named.set(text, named);
    this.#log.info({ pair: this.#pair, said: named }, "PgBouncer");
    return text;
  }

  add(answers: readonly PoolAnswer[], describe: Describe): void {
    const text = this.text(answers, describe);
    if (text !== "") this.results.push(text);
  }

  withNames<Act extends PairOperation>(act: Act): Act & { withoutNames?: Pick<Act, "message" | "steps"> } {
    if (this.#named.size === 0) return act;
    const texts = [...this.#named.keys()].sort((a, b) => b.length - a.length);
    const pattern = new RegExp(texts.map((text) => text.replace(/\W/g, "\\$&")).join("|"), "g");
    const named = (text: string): string => text.replace(pattern, (found) => this.#named.get(found) ?? found);
    const { message, steps } = act;
    return {
      ...act,
      message: named(message),
      steps: steps.map((step) => ({ ...step, text: named(step.text) })),
      withoutNames: { message, steps },
    };
  }
}
