/** Which reports of a host say something new, and have to be read at once. Most differ from the one before in figures alone. */
import { statusPulse, statusWords } from "@bulkhead/protocol";

/** The words of a host that stands where it stood are compared once a second. */
const compareEveryMs = 900;
/** Counters get more digits. */
const roomToGrow = 512;

export class ReportGate {
  #standing = "";
  #words = "";
  #comparedMs = 0;
  #kept = Buffer.alloc(0);
  #length = 0;

  /** When the report was sent, if it says nothing new; else null, and the next ones are compared with it. `now`: of the clock that never jumps. */
  sameSince(text: string, now: number): number | null {
    const pulse = statusPulse(text);
    if (!pulse) return null;
    const isDue = now - this.#comparedMs >= compareEveryMs;
    if (pulse.standing === this.#standing && !isDue) return pulse.sentAt;
    const words = statusWords(text);
    this.#comparedMs = now;
    if (pulse.standing === this.#standing && words === this.#words) return pulse.sentAt;
    // A slice would keep the whole report alive.
    this.#standing = structuredClone(pulse.standing);
    this.#words = words;
    return null;
  }

  /**
   * Keeps a report in the place of the one before. As strings that live for a second, those of a large fleet would pile up in the
   * old generation of the heap.
   */
  keep(text: string): void {
    this.#length = Buffer.byteLength(text);
    if (this.#length > this.#kept.length) this.#kept = Buffer.alloc(this.#length + roomToGrow);
    this.#kept.write(text);
  }

  get kept(): string {
    return this.#kept.toString("utf8", 0, this.#length);
  }
}
