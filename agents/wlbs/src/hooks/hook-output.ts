/** Collects the end of a hook's output, so that a verbose hook can fill neither the agent's memory nor its log. */
import type { Masker } from "@bulkhead/core/secrets";

const keptCharacters = 16_384;
const keptLines = 100;
const lineLength = 1_000;

export class HookOutput {
  #text = "";
  #isCut = false;

  readonly add = (piece: string): void => {
    this.#isCut ||= this.#text.length + piece.length > keptCharacters;
    this.#text = (this.#text + piece).slice(-keptCharacters);
  };

  lines(masked: Masker): string[] {
    // A cut line may begin with the end of a secret, which masking would miss.
    const whole = this.#isCut ? this.#text.replace(/^.*/, "") : this.#text;
    const lines = masked(whole)
      .split(/[\r\n]+/)
      .filter((line) => line.trim() !== "");
    const kept = lines.slice(-keptLines).map((line) => line.slice(0, lineLength));
    return this.#isCut || lines.length > keptLines ? ["[earlier output omitted]", ...kept] : kept;
  }
}
