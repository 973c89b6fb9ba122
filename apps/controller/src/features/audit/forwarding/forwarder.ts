/**
 * Sends the audit log on as it grows, each event at least once and in order: how far each target has come is in the database, and moves on
 * only when the events have arrived.
 */
import type { AuditTargetView } from "@bulkhead/api";
import { maskUrl } from "@bulkhead/core/fleet";
import { createProblem, type Problem } from "@bulkhead/core/problems";
import type { AuditTargetRow, Db } from "@bulkhead/db";
import type { Clock, Logger } from "@bulkhead/runtime";
import { RetryingSender } from "../../../base/outbound/retrying-sender.ts";
import { sendBatches } from "./batches.ts";
import { describeCertificate } from "./client-certificate.ts";
import type { Sender } from "./sender.ts";
import { senderOf } from "./senders.ts";
import { ClosedByServer } from "./syslog.ts";

/** A restart of the target is no incident. */
const problemAfterMs = 300_000;
/** When the controller stops, a batch in flight may finish, so that it isn't sent again. */
const finishMs = 3_000;

export interface ForwarderOptions {
  db: Pick<Db, "audit">;
  clock: Clock;
  log: Logger;
}

interface Target {
  row: AuditTargetRow;
  outlet: RetryingSender;
  /** Gives up the batch in flight. */
  cancel: AbortController;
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

  get problems(): Problem[] {
    const now = this.#options.clock.nowMs();
    return [...this.#targets.values()].flatMap(({ row, outlet: { failing } }) => {
      if (!failing || now - failing.since < problemAfterMs) return [];
      const url = maskUrl(row.url);
      return createProblem(
        "audit-target-failing",
        { kind: "audit", name: "audit" },
        { key: `target ${url}`, args: { url, why: failing.why }, since: failing.since },
      );
    });
  }

  /** After it was stored. */
  put(row: AuditTargetRow): AuditTargetView {
    this.drop(row.url);
    const { clock, log } = this.#options;
    const cancel = new AbortController();
    // Created on first use: a stored target that can't work is a failure to report, and must not stop the controller.
    let sender: Sender | undefined;
    const forward = (stop: AbortSignal) =>
      this.#forward(row, (sender ??= senderOf(row)), { stop, cancel: cancel.signal });
    const target = {
      row,
      cancel,
      outlet: new RetryingSender({
        what: "the audit log",
        to: maskUrl(row.url),
        url: row.url,
        forward,
        clock,
        log,
      }),
    };
    this.#targets.set(row.url, target);
    return viewOf(target);
  }

  /** The log was cut off behind this event. Its next events have numbers that were sent before, and must not be left out. */
  async rewind(seq: number): Promise<void> {
    for (const { row } of Array.from(this.#targets.values())) {
      // Also restarts a target that is behind, because its batch in flight may hold events that were cut off.
      this.put({ ...row, sentSeq: Math.min(row.sentSeq, seq) });
      if (row.sentSeq > seq) await this.#options.db.audit.sent(row.url, seq);
    }
  }

  drop(url: string): void {
    const target = this.#targets.get(url);
    void target?.outlet.close();
    target?.cancel.abort();
    this.#targets.delete(url);
  }

  /** Call it every second. */
  check(): void {
    for (const { outlet } of this.#targets.values()) outlet.check();
  }

  async settled(): Promise<void> {
    const targets = [...this.#targets.values()];
    const stopTimer = this.#options.clock.after(finishMs, () => {
      for (const { cancel } of targets) cancel.abort();
    });
    await Promise.all(targets.map(({ outlet }) => outlet.close()));
    stopTimer();
  }

  async #forward(
    row: AuditTargetRow,
    sender: Sender,
    signals: Record<"stop" | "cancel", AbortSignal>,
  ): Promise<void> {
    const { audit } = this.#options.db;
    const onDelivered = async (seq: number) => {
      // If the target was replaced meanwhile, its successor has its own position.
      if (signals.cancel.aborted) return;
      await audit.sent(row.url, seq);
      row.sentSeq = seq;
      row.resendAfter = null;
    };
    try {
      await sendBatches(row.sentSeq, { audit, sender, onDelivered, ...signals });
    } catch (error) {
      if (error instanceof ClosedByServer && row.resendAfter !== null)
        await onDelivered(Math.min(row.resendAfter, row.sentSeq));
      throw error;
    }
  }
}

function viewOf({ row, outlet: { failing } }: Target): AuditTargetView {
  const { url, type, format, sentSeq } = row;
  const clientCertificate = row.clientCertificate && describeCertificate(row.clientCertificate.certificate);
  return { url, type, format, clientCertificate, sentSeq, failing };
}
