/** Cuts a file into its rows as it arrives, in time and memory that do not grow with what is wrong in it. */
import { maxEventLength } from "./chain.ts";

/** The longest event with every quote doubled, and its hashes. */
const maxRowLength = 2 * maxEventLength + 1_024;

export type Cut = { row: string } | { problem: string };

const lineFeed = 10;
const carriageReturn = 13;
const quote = 34;
const comma = 44;

export class RowCutter {
  #text = "";
  /** Where the present row begins, and how far it was looked at. */
  #from = 0;
  #at = 0;
  /** Where in a CSV cell the look stands. `closed`: after a quote that may have ended it. */
  #cell: "start" | "plain" | "quoted" | "closed" = "start";

  add(chunk: string): void {
    this.#text = this.#text.slice(this.#from) + chunk;
    this.#at -= this.#from;
    this.#from = 0;
  }

  /** What has not become a row. */
  get rest(): string {
    return this.#text.slice(this.#from);
  }

  /** The next row with its end, or why there can be none; null = more text is needed. */
  next(): Cut | null {
    const isCsv = this.#text[this.#from] !== "{";
    // In JSON nothing but a line feed ends a row.
    const end = isCsv ? -1 : this.#text.indexOf("\n", this.#at);
    if (end >= 0) this.#at = Math.min(end, this.#from + maxRowLength + 1);
    for (; this.#at < this.#text.length; this.#at++) {
      const code = this.#text.charCodeAt(this.#at);
      if (code === lineFeed && this.#cell !== "quoted") return this.#row();
      if (this.#at - this.#from > maxRowLength)
        return {
          problem: this.#cell === "quoted" ? unclosed : "the row is longer than any that was written",
        };
      if (isCsv && !this.#goesOn(code)) return { problem: unclosed };
    }
    return null;
  }

  #row(): Cut {
    this.#at += 1;
    const row = this.#text.slice(this.#from, this.#at);
    this.#from = this.#at;
    this.#cell = "start";
    return { row };
  }

  /** False when a quote stands where none can stand. */
  #goesOn(code: number): boolean {
    if (this.#cell === "quoted") {
      if (code === quote) this.#cell = "closed";
    } else if (code === quote) {
      if (this.#cell === "plain") return false;
      this.#cell = "quoted";
    } else if (code === comma) this.#cell = "start";
    else if (this.#cell === "closed") return code === carriageReturn;
    else this.#cell = "plain";
    return true;
  }
}

const unclosed = "a quote is not closed";
