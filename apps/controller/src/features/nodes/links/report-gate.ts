/** Keeps a link's last full report, so that a short one can be expanded when its metrics are needed. */
import { isStatus, readShortReport, type ShortReport } from "@bulkhead/protocol";

/** Spare buffer space, because counters gain digits. */
const spareBytes = 512;

export class ReportGate {
  #kept = Buffer.alloc(0);
  #length = 0;
  #latestShort: ShortReport | null = null;

  /** Returns null if the frame must be parsed now. Otherwise only its metrics changed, and `kept` holds the full report. */
  take(text: string): { sentAt: number } | null {
    const short = this.#length > 0 ? readShortReport(text) : null;
    if (short) this.#latestShort = short;
    else if (isStatus(text)) this.keep(text);
    return short;
  }

  /** Stores the report in a reused buffer. As strings, a large fleet's reports would pile up in the heap's old generation. */
  keep(text: string): void {
    this.#length = Buffer.byteLength(text);
    if (this.#length > this.#kept.length) this.#kept = Buffer.alloc(this.#length + spareBytes);
    this.#kept.write(text);
    this.#latestShort = null;
  }

  get kept(): string {
    const whole = this.#kept.toString("utf8", 0, this.#length);
    return this.#latestShort?.expand(whole) ?? whole;
  }
}
