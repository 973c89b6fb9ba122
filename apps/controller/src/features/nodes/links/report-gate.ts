/** Decides which host reports must be parsed immediately. In most reports, only the metrics have changed. */
import {
  isStatus,
  maskNumbers,
  readReleasedShortReport,
  readShortReport,
  readStatusHeader,
  type ShortReport,
} from "@bulkhead/protocol";

/** While a host's state is unchanged, the text fields of its reports are compared once a second. */
const compareEveryMs = 900;
/** Compared in every report, because a deployment takes an unparsed report as proof that the last verdict still holds. */
const probeVerdicts = /"health":"\w+"/g;
/** Spare buffer space, because counters gain digits. */
const spareBytes = 512;

export class ReportGate {
  #standing = "";
  #words = "";
  #comparedMs = 0;
  #kept = Buffer.alloc(0);
  #length = 0;
  #latestShort: ShortReport | null = null;
  #hasShortReports = false;

  /** Returns null if the frame must be parsed now. Otherwise only its metrics changed, and `kept` holds the full report. */
  take(text: string, now: number): { sentAt: number } | null {
    const short = this.#length > 0 ? (readShortReport(text) ?? readReleasedShortReport(text)) : null;
    if (short) {
      this.#latestShort = short;
      return short;
    }
    if (!isStatus(text)) return null;
    this.keep(text);
    // An agent that sends short reports sends a full one only when something has changed.
    const sentAt = this.#hasShortReports ? null : this.sameSince(text, now);
    return sentAt === null ? null : { sentAt };
  }

  /** Forces the next full report to be parsed. */
  readNext(): void {
    this.#standing = "";
  }

  /** Until this is called, the gate compares full reports itself, as needed for agent 0.1. */
  expectShortReports(): void {
    this.#hasShortReports = true;
  }

  /** Returns the send time of an unchanged report. A changed one returns null and becomes the baseline. `now` is monotonic. */
  sameSince(text: string, now: number): number | null {
    const pulse = readStatusHeader(text);
    if (!pulse) return null;
    const standing = `${pulse.standing}${text.match(probeVerdicts)?.join() ?? ""}`;
    const isDue = now - this.#comparedMs >= compareEveryMs;
    if (standing === this.#standing && !isDue) return pulse.sentAt;
    const words = maskNumbers(text);
    this.#comparedMs = now;
    if (standing === this.#standing && words === this.#words) return pulse.sentAt;
    // A slice would keep the whole report alive.
    this.#standing = structuredClone(standing);
    this.#words = words;
    return null;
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
