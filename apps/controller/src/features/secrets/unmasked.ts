/** A node's message as it arrives. It can quote a probe's output or a log, so its content is available only with the secrets masked. */
import type { NamedSecrets } from "./named-secrets.ts";

export class Unmasked<T extends object> {
  readonly #node: string;
  readonly #message: T;

  constructor(node: string, message: T) {
    this.#node = node;
    this.#message = message;
  }

  masked(secrets: Pick<NamedSecrets, "withoutNamed" | "withoutLiterals">): T {
    const message = secrets.withoutNamed(this.#node, this.#message);
    // `AgentHub.command` masks the literals in an answer, because only it knows the verb.
    const isAnswer = "type" in message && message.type === "commandResult";
    return isAnswer ? message : secrets.withoutLiterals(this.#node, message);
  }
}
