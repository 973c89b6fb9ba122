/**
 * Sends the audit log on as it grows, each event at least once and in order: how far each target has come is in the database, and moves on
 * only when the events have arrived.
 */
import { hostname } from "node:os";
import type { AuditTargetView } from "@bulkhead/api";
import { readTargetAddress } from "@bulkhead/core/audit";
import { maskUrl } from "@bulkhead/core/fleet";
import type { AuditTargetRow, Db } from "@bulkhead/db";
import type { Clock, Logger } from "@bulkhead/runtime";
import { Outlet } from "./outlet.ts";
import { send } from "./senders.ts";

const recordsAtOnce = 500;

export interface ForwarderOptions {
  db: Pick<Db, "audit">;
  clock: Clock;
  log: Logger;
}

interface Target {
  row: AuditTargetRow;
  outlet: Outlet;
}

export class Forwarder {
  readonly #options: ForwarderOptions;
  readonly #targets = new Map<string, Target>();

  constructor(options: ForwarderOptions) {
    this.#options = options;
  }

  async open(): Promise<void> {
    for (const row of await this.#options.db.audit.targets()) this.put(row);
  }

  get targets(): AuditTargetView[] {
    return [...this.#targets.values()].map(viewOf);
  }

  /** After it was stored. */
  put(row: AuditTargetRow): AuditTargetView {
    this.drop(row.url);
    const { clock, log } = this.#options;
    /** Everything that is there, batch by batch. */
    const forward = async (signal: AbortSignal) => {
      while (await this.#forwardBatch(row, signal));
    };
    const target = {
      row,
      outlet: new Outlet({ what: "the audit log", to: maskUrl(row.url), url: row.url, forward, clock, log }),
    };
    this.#targets.set(row.url, target);
    return viewOf(target);
  }

  /** The log was cut off behind this event. Its next events have numbers that were sent before, and must not be left out. */
  async rewind(seq: number): Promise<void> {
    for (const { row } of [...this.#targets.values()].filter((target) => target.row.sentSeq > seq)) {
      this.put({ ...row, sentSeq: seq });
      await this.#options.db.audit.sent(row.url, seq);
    }
  }

  drop(url: string): void {
    void this.#targets.get(url)?.outlet.close();
    this.#targets.delete(url);
  }

  /** Call it every second. */
  check(): void {
    for (const { outlet } of this.#targets.values()) outlet.check();
  }

  async settled(): Promise<void> {
    await Promise.all([...this.#targets.values()].map(({ outlet }) => outlet.close()));
  }

  async #forwardBatch(row: AuditTargetRow, signal: AbortSignal): Promise<boolean> {
    const { db } = this.#options;
    const records = await db.audit.after(row.sentSeq, recordsAtOnce);
    const last = records.at(-1);
    const address = readTargetAddress(row.url);
    if (!last || signal.aborted) return false;
    if (typeof address === "string") throw new Error(address);
    const { url, format, authority, token } = row;
    await send({ url, address, format, records, authority, token, hostname: hostname(), signal });
    // Replaced meanwhile: its successor begins where it was told to.
    if (signal.aborted) return false;
    await db.audit.sent(url, last.seq);
    row.sentSeq = last.seq;
    return records.length === recordsAtOnce;
  }
}

function viewOf({ row: { url, format, sentSeq }, outlet: { failing } }: Target): AuditTargetView {
  return { url, format, sentSeq, failing };
}
